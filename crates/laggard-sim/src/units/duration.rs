//! Spans of time, exact to the nanosecond, and numbers of bytes.

use super::{
    QuantityKind, UnitError, UnitScale,
    decimal::{Decimal, shortest},
};

const DURATION: QuantityKind = QuantityKind {
    name: "a duration",
    example: "80ms",
    usual_unit: "ms",
    units: &UNIT_NAMES,
};
const SIGNED_DURATION: QuantityKind = QuantityKind {
    name: "a duration, which may be negative",
    example: "-250ms",
    ..DURATION
};
const UNIT_NAMES: [&str; WRITTEN_COUNT] = ["ns", "us", "ms", "s", "min", "h", "d"];

/// All units of time. Output uses only the first [`WRITTEN_COUNT`] units, and the earlier unit wins
/// if two texts are equally short. The other units are only accepted as input. They are `m` for
/// minutes and the spellings with either Unicode character for micro.
pub(super) const UNITS: &[UnitScale] = &[
    ("d", 86_400_000_000_000),
    ("h", 3_600_000_000_000),
    ("min", 60_000_000_000),
    ("s", 1_000_000_000),
    ("ms", 1_000_000),
    ("us", 1_000),
    ("ns", 1),
    ("m", 60_000_000_000),
    ("\u{b5}s", 1_000),
    ("\u{3bc}s", 1_000),
];

const WRITTEN_COUNT: usize = 7;

/// Parses a duration such as `80ms`, `1.5s`, `2min`, `3h` or `1d` into nanoseconds.
///
/// # Errors
/// Fails if the duration is negative, too large or too fine, or if it is not zero and has no unit.
pub fn parse_duration(text: &str) -> Result<u64, UnitError> {
    Decimal::parse(DURATION, text)?
        .not_negative()?
        .to_integer(UNITS, u64::MAX, "213503d", "1ns")
}

/// As [`parse_duration`], but also accepts several units, as a time is printed: `2 min 19.036 s`.
///
/// # Errors
/// Fails if one of the parts is no valid duration.
pub fn parse_time(text: &str) -> Result<u64, UnitError> {
    let mut parts = text
        .trim()
        .match_indices(' ')
        .map(|(index, _)| text.trim().split_at(index));
    let split = parts.find(|(first, rest)| {
        first.ends_with(char::is_alphabetic)
            && rest
                .trim_start()
                .starts_with(|next: char| next.is_ascii_digit())
    });
    match split {
        Some((first, rest)) => Ok(parse_duration(first)?.saturating_add(parse_time(rest)?)),
        None => parse_duration(text),
    }
}

/// As [`parse_duration`], but returns `None` for `off`.
///
/// # Errors
/// Fails if `text` is neither `off` nor a valid duration.
pub fn parse_duration_or_off(text: &str) -> Result<Option<u64>, UnitError> {
    if text == "off" {
        Ok(None)
    } else {
        parse_duration(text).map(Some)
    }
}

/// As [`parse_duration`], but returns `None` for `-1`, which is PostgreSQL's value for no limit.
///
/// # Errors
/// Fails if `text` is neither `-1` nor a valid duration.
pub fn parse_duration_or_unlimited(text: &str) -> Result<Option<u64>, UnitError> {
    if text == "-1" {
        Ok(None)
    } else {
        parse_duration(text).map(Some)
    }
}

/// As [`parse_duration`], but allows a sign, as in `-250ms` or `+2s`.
///
/// # Errors
/// Fails if the duration is malformed, too large or too fine, or if it is not zero and has no unit.
pub fn parse_signed_duration(text: &str) -> Result<i64, UnitError> {
    let decimal = Decimal::parse(SIGNED_DURATION, text)?;
    let nanoseconds = decimal.to_integer(UNITS, i64::MAX, "106751d", "1ns")?;
    Ok(if decimal.is_negative() {
        -nanoseconds
    } else {
        nanoseconds
    })
}

/// Returns the shortest literal that [`parse_duration`] reads back as `nanoseconds`.
pub fn write_duration(nanoseconds: u64) -> String {
    shortest(nanoseconds, &UNITS[..WRITTEN_COUNT])
}

/// Returns the shortest literal that [`parse_signed_duration`] reads back, with its sign unless it
/// is zero.
///
/// No literal parses to `i64::MIN`, so it is written as the nearest value that has a literal.
pub fn write_signed_duration(nanoseconds: i64) -> String {
    let size = shortest(
        nanoseconds.max(-i64::MAX).unsigned_abs(),
        &UNITS[..WRITTEN_COUNT],
    );
    match nanoseconds {
        0 => size,
        1.. => format!("+{size}"),
        _ => format!("-{size}"),
    }
}

const SIZE: QuantityKind = QuantityKind {
    name: "a size",
    example: "64KiB",
    usual_unit: "KiB",
    units: SIZE_NAMES,
};
const SIZE_NAMES: &[&str] = &["B", "kB", "KiB", "MB", "MiB", "GB", "GiB"];
const SIZE_UNITS: &[UnitScale] = &[
    ("GiB", 1 << 30),
    ("GB", 1_000_000_000),
    ("MiB", 1 << 20),
    ("MB", 1_000_000),
    ("KiB", 1 << 10),
    ("kB", 1_000),
    ("B", 1),
];

/// Parses a size such as `512B`, `64KiB` or `1MiB` into bytes. `kB`, `MB` and `GB` are powers of
/// ten.
///
/// # Errors
/// Fails if the size is malformed, negative, too large, or not a whole number of bytes.
pub fn parse_size(text: &str) -> Result<u64, UnitError> {
    Decimal::parse(SIZE, text)?.not_negative()?.to_integer(
        SIZE_UNITS,
        u64::MAX,
        "17179869183GiB",
        "1B",
    )
}

#[cfg(test)]
mod tests {
    use laggard_testkit_core::proptest_config;
    use proptest::prelude::*;

    use super::*;

    fn check(text: &str) -> String {
        match parse_duration(text) {
            Ok(nanoseconds) => nanoseconds.to_string(),
            Err(error) => format!("{error}; {}", error.help().unwrap_or_default()),
        }
    }

    #[test]
    fn every_unit_is_read_exactly() {
        let all: Vec<String> = [
            "80ms", "1.5s", "3h", "10us", "2min", "2m", "0", "0.0", "1d", "0.1s", "1 s",
            "7\u{b5}s", "0ns",
        ]
        .map(check)
        .to_vec();
        assert_eq!(
            all.join(" "),
            "80000000 1500000000 10800000000000 10000 120000000000 120000000000 0 0 86400000000000 100000000 \
             1000000000 7000 0"
        );
    }

    #[test]
    fn what_is_no_duration_says_what_to_write() {
        let lines = [
            "80",
            "-5ms",
            "80msec",
            "5 parsecs",
            "fast",
            "",
            "1.s",
            ".5s",
            "1e3s",
            "1ms2",
            "0.5ns",
        ];
        assert_eq!(
            lines.map(check).join("\n"),
            "`80` has no unit; write `80ms` if you mean that\n\
             `-5ms` is negative, and a duration cannot be; write `5ms`\n\
             `80msec` has the unknown unit `msec`; the units are ns, us, ms, s, min, h, d\n\
             `5 parsecs` has the unknown unit `parsecs`; the units are ns, us, ms, s, min, h, d\n\
             `fast` is not a duration; write a number and its unit, such as `80ms`\n\
             `` is not a duration; write a number and its unit, such as `80ms`\n\
             `1.s` is not a duration; write a number and its unit, such as `80ms`\n\
             `.5s` is not a duration; write a number and its unit, such as `80ms`\n\
             `1e3s` is not a duration; write a number and its unit, such as `80ms`\n\
             `1ms2` is not a duration; write a number and its unit, such as `80ms`\n\
             `0.5ns` is too fine: 1ns is the smallest difference; "
        );
    }

    #[test]
    fn the_largest_duration_is_read_and_one_more_is_refused() {
        assert_eq!(check("18446744073709551615ns"), u64::MAX.to_string());
        for text in [
            "18446744073709551616ns",
            "213504d",
            &"9".repeat(60),
            &format!("{}s", "9".repeat(99)),
        ] {
            assert!(parse_duration(text).is_err(), "{text}");
        }
        assert_eq!(
            check("213504d"),
            "`213504d` is too large: the maximum is 213503d; "
        );
    }

    #[test]
    fn a_sign_counts_where_it_may_stand() {
        assert_eq!(parse_signed_duration("-250ms"), Ok(-250_000_000));
        assert_eq!(parse_signed_duration("+2s"), Ok(2_000_000_000));
        assert_eq!(parse_signed_duration("0"), Ok(0));
        assert!(parse_signed_duration("--2s").is_err());
    }

    #[test]
    fn the_shortest_literal_is_the_one_a_person_would_write() {
        let written = [
            0,
            80_000_000,
            500_000_000,
            1_500_000_000,
            60_000_000_000,
            120_000_000_000,
            3_600_000_000_000,
            1_234_567,
        ]
        .map(write_duration);
        assert_eq!(written.join(" "), "0 80ms 500ms 1.5s 60s 2min 1h 1234567ns");
    }

    #[test]
    fn sizes_are_exact() {
        assert_eq!(parse_size("1MiB"), Ok(1 << 20));
        assert_eq!(parse_size("64KiB"), Ok(64 << 10));
        assert_eq!(parse_size("512B"), Ok(512));
        assert_eq!(parse_size("1.5KiB"), Ok(1536));
        assert_eq!(parse_size("2MB"), Ok(2_000_000));
    }

    #[test]
    fn a_misspelt_unit_names_the_nearest() {
        let error = parse_size("64kib").unwrap_err();
        assert_eq!(
            format!("{error}; {}", error.help().unwrap()),
            "`64kib` has the unknown unit `kib`; did you mean `KiB`?"
        );
    }

    proptest! {
        #![proptest_config(proptest_config(256))]

        #[test]
        fn a_written_duration_reads_back(nanoseconds: u64) {
            prop_assert_eq!(parse_duration(&write_duration(nanoseconds)), Ok(nanoseconds));
        }

        #[test]
        fn a_round_duration_reads_back(count in 0..10_000_u64, unit in 0..WRITTEN_COUNT) {
            let nanoseconds = count * UNITS[unit].1;
            prop_assert_eq!(parse_duration(&write_duration(nanoseconds)), Ok(nanoseconds));
        }

        #[test]
        fn a_written_signed_duration_reads_back(nanoseconds in -i64::MAX..=i64::MAX) {
            prop_assert_eq!(parse_signed_duration(&write_signed_duration(nanoseconds)), Ok(nanoseconds));
        }

        #[test]
        fn no_text_makes_a_reader_panic(text in r"[-+]?[0-9.]{0,50}\PC{0,4}") {
            let _ = (parse_duration(&text), parse_signed_duration(&text));
        }
    }
}

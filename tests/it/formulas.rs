//! No CSV file has a user's text as a formula, and numbers stay numbers.

use laggard_support::text::csv_row;
use laggard_testkit::{for_draws, runs};
use proptest::{collection::vec, prelude::any, prop_assert, prop_assert_eq, sample::select};

fn cells(table: &str, delimiter: u8) -> Vec<String> {
    let mut builder = csv::ReaderBuilder::new();
    builder
        .has_headers(false)
        .flexible(true)
        .delimiter(delimiter);
    let records = builder.from_reader(table.as_bytes()).into_records();
    let rows = records.map(|record| record.expect("CSV"));
    rows.flat_map(|row| row.iter().map(str::to_owned).collect::<Vec<_>>())
        .collect()
}

#[test]
fn no_text_begins_a_formula_with_either_separator_and_no_number_changes() {
    let part = select(vec![
        "=", "+", "-", "@", " ", "\t", "\"", ";", ",", "1", "A1",
    ]);
    let draws = (vec(part, 0..6), any::<i32>(), any::<i16>());
    for_draws(runs(600, 20_000), &draws, |(parts, whole, hundredths)| {
        let numbers = [
            whole.to_string(),
            (f64::from(hundredths) / 100.0).to_string(),
        ];
        let text = parts.concat() + "SUM(A1)";
        let row = csv_row(["first", &numbers[0], &numbers[1], &text]);
        let read = cells(&row, b',');
        prop_assert_eq!(&read[1..3], &numbers);
        prop_assert_eq!(read[3].replace('\'', ""), text);
        for cell in read[3..].iter().chain(&cells(&row, b';')) {
            prop_assert!(
                !cell.trim_start().starts_with(['=', '+', '-', '@']),
                "{row}"
            );
        }
        Ok(())
    });
}

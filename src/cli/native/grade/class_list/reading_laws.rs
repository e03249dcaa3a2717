//! No change of one cell makes a class list lose a mark or a text in silence.

use laggard_testkit::{for_draws, runs};
use proptest::{
    prelude::any,
    prop_assert,
    sample::{Index, select},
};

use super::{super::sender::Sender, *};

const HEADING: &str = "laggard lab";

/// A list whose last row is Cy's, the path of her file, and the column of grades if it is a worksheet.
type Sample = (&'static str, &'static str, Option<usize>);

const SAMPLES: [Sample; 4] = [
    (
        "Identifier;Full name;Status;Grade;Maximum grade;Grade can be changed
Participant 11;Ann Lee;Submitted;;10.00;Yes
Participant 12;Bo Wu;Submitted;7.00;10.00;Yes
Participant 13;Cy Roy;Submitted;;10.00;Yes",
        "Cy Roy_13_assignsubmission_file/a.py",
        Some(3),
    ),
    (
        "ID;Status;Bewertung;Bestwertung;Bewertung kann geändert werden
Teilnehmer/in11;Abgegeben;;10,00;Ja
Teilnehmer/in12;Abgegeben;7,00;10,00;Ja
Teilnehmer/in13;Abgegeben;;10,00;Ja",
        "Teilnehmer_in_13_assignsubmission_file/a.py",
        Some(2),
    ),
    (
        "Student;ID;SIS Login ID;Section;Essay (7);laggard lab (8)
    Points Possible;;;;10.00;4.00
Lee, Ann;11;ann;A;9.00;
Wu, Bo;12;bo;A;;2.00
Roy, Cy;13;cy;A;;",
        "roycy_13_99_a.py",
        None,
    ),
    (
        "Name;Number;Group\nAnn Lee;0011;A\nBo Wu;0012;A\nCy Roy;0013;B",
        "class/0013.py",
        None,
    ),
];

/// Gives Cy three points. Returns the result with the report, or else the error.
fn fill(list: &str, file: &str) -> Result<(String, String), String> {
    let class = ClassList::parse(list).and_then(|class| class.narrowed_to(HEADING));
    let mut class = class.map_err(|error| error.to_string())?;
    let sender = Sender::of(file.as_ref());
    let mark = SubmissionMark {
        file: file.to_owned(),
        account: sender.account.clone(),
        result: GradeResult::Fail,
        points: Some(3),
        maximum: None,
        rows: Matcher::new(&class, [&sender].into_iter()).rows_of_program(&sender, &[&sender]),
    };
    let notes = class.enter(HEADING, &[mark], 4);
    Ok((class.to_csv(), notes.join("\n")))
}

#[test]
fn a_stray_word_is_passed_through_or_named_or_refused_at_its_row() {
    let words = select(vec!["stray", " stray", "stray ", "\"stray", ";stray"]);
    let draws = (select(&SAMPLES[..]), any::<[Index; 2]>(), words);
    for_draws(runs(600, 6_000), &draws, |(sample, [row, column], word)| {
        let (list, file, imported) = sample;
        let mut rows: Vec<Vec<String>> = list
            .lines()
            .map(|line| line.split(';').map(str::to_owned).collect())
            .collect();
        let row = row.index(rows.len());
        let width = rows[0].len();
        let cell = &mut rows[row][if word.starts_with(';') {
            width - 1
        } else {
            column.index(width)
        }];
        match word {
            "stray" => *cell = word.to_owned(),
            "stray " | "\"stray" => cell.insert_str(0, word),
            _ => *cell += word,
        }
        let changed = join(rows.iter().map(|row| row.join(";")), "\n");
        let place = format!("row {}", row + 1);

        let (table, report) = match fill(&changed, file) {
            Ok(result) => result,
            Err(error) => {
                prop_assert!(error.contains(&place), "{changed}\n{error}");
                return Ok(());
            }
        };
        let cys_mark = |table: &str| {
            let line = table.lines().next_back()?;
            let mut cells = line.split(';').map(str::to_owned);
            match imported {
                Some(column) => cells.nth(column),
                None => cells.next_back(),
            }
        };
        let is_named = report.contains(&place) || report.contains("stray");
        let (clean, _) = fill(list, file).expect("a valid list");
        let is_same = cys_mark(&table) == cys_mark(&clean);
        prop_assert!(is_same || is_named, "{changed}\n{table}\n{report}");
        // The marks replace what their cells had, and Canvas's other columns are named as a whole.
        let is_left_out = report.contains("Essay")
            && changed
                .lines()
                .nth(row)
                .is_some_and(|line| line.split(';').skip(4).any(|cell| cell.contains("stray")));
        prop_assert!(
            table.contains("stray") || is_named || is_left_out,
            "{changed}\n{table}\n{report}"
        );
        Ok(())
    });
}

#[test]
fn a_list_as_a_spreadsheet_saves_it_gets_the_same_mark() {
    let (worksheet, file, _) = SAMPLES[0];
    for list in [
        format!(";;;;;\n{worksheet}\n;;;;;\n"),
        worksheet.replace("10.00", "10"),
        worksheet.replace("Yes", "Yes;;"),
        worksheet.to_uppercase(),
        worksheet
            .replace("Yes", "Yes;1.00")
            .replace("changed", "changed;Weight"),
    ] {
        let (table, _) = fill(&list, file).expect("a valid list");
        assert!(table.contains(";7.50;10"), "{table}");
    }
    for title in [
        "Autumn 2027",
        "Autumn 2027;;;;;",
        "sep=;",
        "# From: Moodle\n# On: Monday",
    ] {
        let error = fill(&format!("{title}\n{worksheet}"), file).unwrap_err();
        assert!(error.starts_with("row 1 has only one cell"), "{error}");
    }
}

#[test]
fn a_platforms_table_with_its_columns_in_another_order_is_refused() {
    for (list, file, _) in [SAMPLES[0], SAMPLES[2]] {
        let reversed = list.lines().map(|line| join(line.rsplit(';'), ";"));
        let error = fill(&join(reversed, "\n"), file).unwrap_err();
        assert!(error.contains("not in the order"), "{error}");
    }
}

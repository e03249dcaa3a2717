//! Tables of many runs must fit the width of the terminal.

use super::{Home, Pty};

#[test]
fn a_table_of_cures_keeps_every_line_of_figures_whole_at_80_columns() {
    // The first table has few columns, which fit beside the row names. The second has many, which
    // go below them.
    let home = Home::new();
    for preset in laggard_testkit::sample(["postgres-saved-profile", "redis-failover"], 2) {
        let pty = Pty::start(
            home.command(&["cures", preset, "--all", "--seeds", "1..16"]),
            80,
            200,
        );
        assert_eq!(pty.wait_exit(), 0);
        let printed = pty.look().printed();
        let (table, _) = printed
            .split_once("The options for each change")
            .expect("a table");
        // The line of progress is erased before the table begins.
        let table = table.rsplit("\x1b[2K").next().unwrap_or_default();
        assert!(
            table.contains("p99") && table.lines().all(|line| line.chars().count() <= 80),
            "{table}"
        );
    }
}

//! `--watch`: an author saves the preset or the program while the screen runs.

use std::fs;

use laggard_program::TEMPLATE;
use laggard_session::JOURNAL_EXTENSION;

use super::{Home, shows};

const STORY: &str = "title: Mine
cluster: {replicas: [ams, bern, cork]}
network: {latency: 20ms}
data: {seat: free}
script:
  - say: One seat is free.
  - write: {key: seat, value: ida}
  - until: converged
  - say: Now all know.
    claim: {replica: bern, key: seat, holds: ida}
  - say: The end.
";

#[test]
fn each_save_shows_the_edited_sentence_and_a_mistake_stays_until_it_is_gone() {
    let home = Home::new();
    let file = home.path("mine.yaml");
    fs::write(&file, STORY).expect("a file");
    let mut pty = home.start(&["lesson", "mine.yaml", "--watch"]);
    pty.send("n");
    pty.wait_text("One seat is free.");
    pty.send("n");
    pty.wait_text("Now all know.");
    home.write("new", STORY.replace("Now all", "All three"));
    fs::rename(home.path("new"), &file).expect("a new name");
    pty.wait("the new words", |terminal| {
        shows(terminal, &["All three know.", "PAUSED", "2/3"])
    });
    fs::write(&file, STORY.replace("latency", "latncy")).expect("a file");
    pty.wait("the error", |terminal| {
        shows(terminal, &["mine.yaml:3:", "`latency`", "All three know."])
    });
    fs::remove_file(&file).expect("a file");
    fs::write(&file, STORY.replace("holds: ida", "holds: free")).expect("a file");
    pty.wait("the claim", |terminal| {
        shows(terminal, &["line 9:"]) && !shows(terminal, &["latncy"])
    });
    pty.send("q");
    assert_eq!((pty.wait_exit(), home.files("state/laggard").len()), (0, 1));
    fs::write(&file, STORY.replace("Now all", "At last all")).expect("a file");
    let mut pty = home.start(&["mine.yaml", "--watch"]);
    pty.send(":resume\r");
    pty.wait_text("At last all know.");
}

#[test]
fn a_command_by_hand_is_not_repeated_and_its_journal_stays() {
    let home = Home::new();
    let save = |replicas: &str| {
        let text = format!(
            "title: Mine\ncluster: {{replicas: [{replicas}]}}\nnetwork: {{latency: {{measured: {{file: ms.txt, unit: ms}}}}}}\n"
        );
        home.write("mine.yaml", text);
    };
    home.write("ms.txt", "20\n30\n40\n".repeat(50));
    save("ams, bern, cork");
    let mut pty = home.start(&["mine.yaml", "--watch"]);
    pty.send(" 3c");
    pty.wait_text("crashed");
    save("rome, ams, oslo");
    pty.wait("the lost crash", |terminal| {
        shows(terminal, &["rome", "your own commands"])
    });
    pty.send("1c");
    pty.wait_text("rome has crashed");
    assert_eq!(pty.look().printed().matches("note: ").count(), 1);
    pty.send("q");
    assert_eq!((pty.wait_exit(), home.files("state/laggard").len()), (0, 2));
}

#[test]
#[ignore = "needs Python"]
fn a_saved_program_gets_the_same_keys_even_after_a_mistake() {
    let home = Home::new();
    let save_with = |statement: &str| {
        let head = "def on_write(self, node, request):\n";
        let text = TEMPLATE.replace(head, &format!("{head}        {statement}\n"));
        home.write("replica.py", text);
    };
    save_with("pass");
    let mut pty = home.start(&["--program", "replica.py", "--watch"]);
    pty.send(" w3c");
    pty.wait_text("crashed");

    save_with("x = = 1");
    pty.wait("the mistake", |terminal| {
        shows(terminal, &["has a mistake", "SyntaxError", "x = = 1"])
    });
    save_with("raise KeyError('oops')");
    pty.wait("a run that ends at the write", |terminal| {
        shows(terminal, &["oslo"])
            && !shows(terminal, &["crashed"])
            && !shows(terminal, &["SyntaxError"])
    });
    save_with("pass");
    pty.wait("the crash, which came after the write", |terminal| {
        shows(terminal, &["crashed"]) && !shows(terminal, &["oops"])
    });

    pty.send(":resume\r");
    pty.wait_text("never run a program");
    pty.send("q");
    assert_eq!(pty.wait_exit(), 0);
    let state = fs::read_dir(home.path("state/laggard"))
        .into_iter()
        .flatten();
    let mut files = state.map(|entry| entry.expect("an entry").path());
    assert!(!files.any(|path| path.extension() == Some(JOURNAL_EXTENSION.as_ref())));
}

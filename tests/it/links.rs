//! Links on the command line. `crates/laggard-web/test.js` opens them in the web page.

use laggard_screen::{
    link::{DroppedFile, LinkError, RunLink},
    presets::builtin_presets,
};
use laggard_session::{AutoPause, LiveSession, SessionOptions, SessionRequest};
use laggard_sim::{Seed, scenario::Scenario};
use laggard_testkit::{built_in, scenario};
use laggard_view::ClockState;

use crate::binary::{RunToEnd as _, laggard};

fn live(scenario: Scenario, seed: Seed, request: SessionRequest) -> LiveSession {
    let options = SessionOptions {
        seed,
        auto_pause: AutoPause::Never,
        clock: ClockState::Stopped,
    };
    let mut live = LiveSession::opened(scenario.into(), options);
    drop(live.handle(request));
    drop(live.run_to_completion(1_000, usize::MAX, |_| ()));
    live
}

fn link_to_the_middle(name: &str, seed: Seed) -> (LiveSession, String) {
    let scenario = built_in(name);
    let half = SessionRequest::RunScriptTo(scenario.script.len().div_ceil(2));
    let mut shared = live(scenario, seed, half);
    let link = RunLink::to_moment(&shared.snapshot()).unwrap_or_else(|why| panic!("{name}: {why}"));
    (shared, link.to_string())
}

#[test]
fn the_link_of_a_moment_opens_that_moment_of_every_preset() {
    let seeds = (laggard_testkit::seeds(1).start..).map(Seed);
    for (seed, (name, _)) in laggard_testkit::sample(seeds.zip(builtin_presets()), 5) {
        let (mut shared, link) = link_to_the_middle(name, seed);
        let parsed = RunLink::parse(&link).expect("a link");
        assert_eq!(
            parsed.words,
            [name],
            "a built-in preset is named, not carried"
        );
        let text = parsed.preset_text().expect("complete").expect("a session");
        let session = scenario(&text);
        assert_eq!(session.seed, seed);
        let before = shared.snapshot();
        let after = live(session, seed, SessionRequest::ToEnd).snapshot();
        assert_eq!(
            (after.view.position, after.findings.tally),
            (before.view.position, before.findings.tally),
            "{name}"
        );
        assert_eq!(
            format!("{:?}", after.view.replicas),
            format!("{:?}", before.view.replicas),
            "{name}"
        );
    }
}

#[test]
fn a_link_that_is_cut_off_never_opens_an_earlier_moment() {
    let (_, link) = link_to_the_middle("quorum", Seed(1));
    for end in link.find("moment=").expect("a moment") + "moment=".len()..link.len() {
        let text = RunLink::parse(&link[..end]).and_then(|link| link.preset_text());
        assert_eq!(text, Err(LinkError::Damaged("moment".into())), "{end}");
    }
}

#[test]
fn only_quotes_around_a_whole_word_of_a_link_are_removed() {
    for (written, name) in [
        ("%22Ann%20Lee%22", "Ann Lee"),
        ("'Ann Lee'", "Ann Lee"),
        ("“Ann Lee”", "Ann Lee"),
        (r#""Ann O'Brien""#, "Ann O'Brien"),
        ("'Ann O'Brien'", "Ann O'Brien"),
        ("O'Brien", "O'Brien"),
        (r#"--name="Ann Lee""#, "--name=Ann Lee"),
        (r#"data={"x":"y"}"#, r#"data={"x":"y"}"#),
    ] {
        let link = RunLink::parse(&format!("#lesson --student {written} --seed 7"));
        let link = link.expect("a link");
        assert_eq!(link.words, ["lesson", "--student", name, "--seed", "7"]);
        assert_eq!(RunLink::parse(&link.to_string()), Ok(link));
    }
}

#[test]
fn a_dropped_file_has_the_errors_of_that_file() {
    let folder = tempfile::tempdir().expect("a folder");
    let errors = |argument: &str| {
        let output = laggard(["run", argument]).current_dir(&folder).finish();
        assert_eq!(output.status.code(), Some(2), "{argument}");
        String::from_utf8(output.stderr).expect("text")
    };
    for bytes in [&b"title: Mine\nnetwrok: {}\n"[..], b"title: K\xf6ln\n"] {
        let name = "my own.yaml";
        std::fs::write(folder.path().join(name), bytes).expect("a file");
        let mut link = RunLink::default();
        link.file = Some(DroppedFile {
            name: name.into(),
            bytes: bytes.into(),
        });
        assert_eq!(errors(&link.to_string()), errors(name));
    }
}

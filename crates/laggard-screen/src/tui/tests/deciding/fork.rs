//! The fork of two concurrent writes names the rule that decided between them, and is shown only
//! until the next write.

use laggard_view::ClockState;
use laggard_widgets::cluster::{ClusterPicture, fork::Fork};
use ratatui::buffer::Buffer;

use super::moment::{Moment, assert_rows, draw, text};

const GREEN: &str = "write: {by: ann, key: color, value: green}";
const RED: &str = "write: {by: ben, key: color, value: red}";
const RACE: [&str; 5] = ["pause: 2s", GREEN, "pause: 500ms", RED, "until: converged"];

/// Returns a preset with three replicas. `rules` are further fields of its cluster.
fn preset(lima: &str, rules: &str) -> String {
    format!(
        "cluster: {{replicas: [oslo, {lima}, tokyo], {rules}}}
network: {{latency: 1s}}
clients: [{{name: ann, at: lima}}, {{name: ben, at: tokyo}}]
data: {{color: blue}}"
    )
}

fn plain(steps: &[&str]) -> Moment {
    Moment::after(&preset("lima", ""), steps)
}

fn fork(moment: &Moment) -> Option<Fork<'_>> {
    Fork::of(&moment.snapshot, moment.ui.styles())
}

fn picture(moment: &Moment, width: u16, height: u16) -> Buffer {
    draw(&fork(moment).expect("a fork"), width, height)
}

#[test]
fn the_later_stamp_wins() {
    let moment = plain(&RACE);
    assert_rows(
        &picture(&moment, 78, 5),
        &[
            "            ╭─►  green v2    stamped 2.0 s   Ann, at lima     LOST",
            "            │",
            " blue v1  ──┤    neither saw the other; later timestamp wins",
            "            │",
            "            ╰─►  red v3      stamped 2.5 s   Ben, at tokyo    kept",
        ],
    );
    assert_rows(
        &picture(&moment, 38, 3),
        &[
            "          ╭─►  green v2  2.0 s  LOST",
            " blue v1 ─┤ neither saw the other",
            "          ╰─►  red v3    2.5 s  kept",
        ],
    );
}

#[test]
fn the_fork_lasts_from_the_meeting_until_the_next_write() {
    assert!(fork(&plain(&RACE[..4])).is_none());
    // Tokyo has rejected green, which the two others still hold.
    let met = plain(&[&RACE[..4], &["pause: 700ms"]].concat());
    let picture = text(&picture(&met, 78, 5));
    assert!(
        picture.contains("loses") && !picture.contains("LOST"),
        "{picture}"
    );
    let later = [&RACE[..], &["pause: 1m", "read: {by: ann, key: color}"]].concat();
    assert!(fork(&plain(&later)).is_some());
    assert!(fork(&plain(&[&RACE[..], &[GREEN]].concat())).is_none());
}

#[test]
fn writes_in_order_make_no_fork() {
    let moment = plain(&[GREEN, "until: converged", RED, "until: converged"]);
    assert!(fork(&moment).is_none());
}

#[test]
fn a_question_hides_the_fork() {
    let moment = plain(&RACE).asking(0);
    assert!(fork(&moment).is_none());
}

#[test]
fn a_running_workload_has_no_fork() {
    let preset = preset("lima", "") + "\nworkload: {rate: 50/s, reads: 100%}";
    let mut moment = Moment::after(&preset, &RACE);
    assert!(fork(&moment).is_some());
    moment.snapshot.clock.state = ClockState::Running;
    assert!(fork(&moment).is_none());
}

#[test]
fn a_write_on_top_of_a_fast_clock_is_no_concurrent_write() {
    let preset = preset("{name: lima, clock: {skew: +5s}}", "");
    let moment = Moment::after(&preset, &[GREEN, "until: converged", RED, "pause: 2s"]);
    assert_rows(
        &picture(&moment, 78, 5),
        &[
            " blue v1  ────►  green v2    stamped 5.0 s   Ann, at lima     kept",
            "                 │",
            "                 ▼ written on top of v2, but the clock of lima was 5 s ahead",
            "                 red v3      stamped 1.0 s   Ben, at tokyo    LOST",
        ],
    );
}

#[test]
fn a_hybrid_clock_lets_the_earlier_of_two_concurrent_writes_win() {
    let preset = preset("{name: lima, clock: {skew: +5s}}", "clocks: hlc");
    assert_rows(
        &picture(&Moment::after(&preset, &RACE), 78, 3),
        &[
            "            ╭─►  green v2    stamped 7.0 s   Ann, at lima     kept",
            " blue v1  ──┤    neither saw the other, and the clock of lima was 5 s ahead",
            "            ╰─►  red v3      stamped 2.5 s   Ben, at tokyo    LOST",
        ],
    );
}

#[test]
fn equal_stamps_leave_the_decision_to_the_values() {
    let moment = plain(&["pause: 1s", GREEN, RED, "until: converged"]);
    assert_rows(
        &picture(&moment, 78, 3),
        &[
            "            ╭─►  green v2    stamped 1.0 s   Ann, at lima     LOST",
            " blue v1  ──┤    neither saw the other; at equal stamps the larger value wins",
            "            ╰─►  red v3      stamped 1.0 s   Ben, at tokyo    kept",
        ],
    );
}

#[test]
fn siblings_are_both_kept_and_have_no_stamps() {
    let moment = Moment::after(&preset("lima", "conflicts: siblings"), &RACE);
    assert_rows(
        &picture(&moment, 78, 3),
        &[
            "            ╭─►  green v2    [oslo 0, lima 1, tokyo 0]   Ann, at lima     kept",
            " blue v1  ──┤    neither saw the other, so both are kept",
            "            ╰─►  red v3      [oslo 0, lima 0, tokyo 1]   Ben, at tokyo    kept",
        ],
    );
}

#[test]
fn the_longer_history_of_revisions_is_shown() {
    let again = "write: {by: ann, key: color, value: lilac}";
    let steps = [GREEN, again, RED, "until: converged"];
    let moment = Moment::after(&preset("lima", "conflicts: winner"), &steps);
    assert_rows(
        &picture(&moment, 78, 3),
        &[
            "            ╭─►  lilac v3    revision 3   Ann, at lima     shown",
            " blue v1  ──┤    neither saw the other; the longer history wins",
            "            ╰─►  red v4      revision 2   Ben, at tokyo    hidden",
        ],
    );
}

#[test]
fn an_edit_of_the_shown_revision_ends_the_fork() {
    let edit = "write: {by: ann, key: color, value: lilac}";
    let steps = [&RACE[..], &[edit, "until: converged"]].concat();
    let preset = preset("lima", "conflicts: winner");
    assert!(fork(&Moment::after(&preset, &RACE)).is_some());
    assert!(fork(&Moment::after(&preset, &steps)).is_none());
}

#[test]
fn the_picture_has_the_fork_in_each_arrangement() {
    let moment = plain(&RACE);
    let cluster = || ClusterPicture::new(&moment.snapshot, moment.ui.styles());
    for (width, height) in [(78, 15), (78, 9), (38, 18), (194, 23)] {
        let picture = text(&draw(cluster(), width, height));
        assert!(picture.contains("neither saw the other"), "{picture}");
    }
}

#[test]
fn both_fates_are_visible_from_38_columns_and_no_size_panics() {
    let long = "write: {by: ann, key: color, value: a rather long shade of green}";
    let moment = plain(&["pause: 1s", long, "pause: 1ms", RED, "until: converged"]);
    for width in 0..100 {
        for height in 0..7 {
            let picture = text(&picture(&moment, width, height));
            if width >= 38 && height >= Fork::MIN_HEIGHT {
                for part in ["LOST", "kept", "1.001 s", "v2", "v3"] {
                    assert!(picture.contains(part), "{part} at {width}\n{picture}");
                }
            }
        }
    }
}

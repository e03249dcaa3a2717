//! Generates `docs/gallery.md`, which shows real screens with the keys that lead to them.
//! `RUNS=all UPDATE_DOCS=1 cargo test -p laggard --lib gallery` writes it again.

use std::{env, fmt::Write, fs, path::Path, time::Duration};

use laggard_testkit::sample;
use ratatui::{
    buffer::Buffer,
    layout::{Rect, Size},
    style::{Modifier, Style},
};

use super::stage::Stage;
use crate::{
    presets::builtin_text,
    terminal::{
        svg::{AnimatedSvg, svg},
        theme::{ColourDepth, ThemeKind},
    },
    tui::picture::render_for_export,
};

/// One screen of the gallery.
struct Plate {
    /// The stem of its file.
    name: &'static str,
    title: &'static str,
    preset: &'static str,
    /// The keys, as [`Stage::keys`] takes them. Words between ‹ and › are shown as typed text.
    keys: &'static str,
    size: Size,
    /// The caption, which says what to look at.
    see: &'static str,
}

const PROJECTOR: Size = Size::new(80, 24);

const PLATES: &[Plate] = &[
    Plate {
        name: "stale-read",
        title: "A stale read",
        preset: "favorite-color",
        keys: "w|2r",
        size: PROJECTOR,
        see: "Each replica is a block in the colour of its value. The write is still in flight \
              to lima, so the read there is stale, and the clock stops.",
    },
    Plate {
        name: "why",
        title: "Why was it stale?",
        preset: "favorite-color",
        keys: "w|2re",
        size: PROJECTOR,
        see: "The explanation has three dated steps, and then the changes that would have \
              helped.",
    },
    Plate {
        name: "partition",
        title: "Writes on both sides of a partition",
        preset: "favorite-color",
        keys: "2pw|3w||||",
        size: Size::new(120, 36),
        see: "A partition is a wall. From 36 rows on, ribbons under the cards show which value \
              each replica held when.",
    },
    Plate {
        name: "links",
        title: "A slow link and a one-way cut",
        preset: "favorite-color",
        keys: "1l2++⎋2l3o⎋2w|",
        size: PROJECTOR,
        see: "A copy that cannot get through waits at the cut until it is due.",
    },
    Plate {
        name: "five",
        title: "Two against three",
        preset: "favorite-color",
        keys: "K►►▼▼►►▼►►⎋1p2pw3w||",
        size: PROJECTOR,
        see: "Four to six replicas stand around their links. Each side says whether it has a \
              quorum.",
    },
    Plate {
        name: "lost-write",
        title: "A lost write",
        preset: "favorite-color",
        keys: "2pw|3w|Pg||||||||||",
        size: PROJECTOR,
        see: "Two writes did not know of each other. The later timestamp wins, and the other \
              write is lost although it was acknowledged.",
    },
    Plate {
        name: "quorum",
        title: "Quorums that overlap",
        preset: "quorum",
        keys: "nn||",
        size: PROJECTOR,
        see: "The brackets span the replicas that confirmed the write and those that answered \
              the read.",
    },
    Plate {
        name: "failover",
        title: "A failover",
        preset: "redis-failover",
        keys: "n|n||nnn|||",
        size: PROJECTOR,
        see: "Arrows show who follows whom, and under each card stands the end of its log.",
    },
    Plate {
        name: "siblings",
        title: "Siblings",
        preset: "cart-siblings",
        keys: "nn||n||n||n||",
        size: PROJECTOR,
        see: "A replica that keeps concurrent versions has a band for each.",
    },
    Plate {
        name: "zones",
        title: "Two data centres",
        preset: "cassandra-multi-dc",
        keys: "n|nn|",
        size: PROJECTOR,
        see: "Zones stand side by side.",
    },
    Plate {
        name: "tiles",
        title: "Sixty-four replicas",
        preset: "sixty-four",
        keys: "w||||",
        size: PROJECTOR,
        see: "Many replicas are tiles.",
    },
    Plate {
        name: "timeline",
        title: "The Timeline tab",
        preset: "favorite-color",
        keys: "|w|2r |||1w||⇥",
        size: PROJECTOR,
        see: "Each replica has a ribbon, with the messages between them. A click travels to that \
              time.",
    },
    Plate {
        name: "settings",
        title: "Settings",
        preset: "favorite-color",
        keys: "w|2rK▼▼►",
        size: PROJECTOR,
        see: "Settings change while the cluster runs, and the cards stay in sight.",
    },
    Plate {
        name: "comparison",
        title: "One seed under two settings",
        preset: "favorite-color",
        keys: "V‹read level all›⏎w|2r",
        size: PROJECTOR,
        see: "Both runs get the same commands on one clock, which stops where an answer first \
              differs.",
    },
    Plate {
        name: "phone",
        title: "On a phone",
        preset: "favorite-color",
        keys: "w|2r",
        size: Size::new(40, 28),
        see: "Under 60 columns the cards are stacked.",
    },
];

impl Plate {
    fn file(&self) -> String {
        format!("pictures/gallery/{}.svg", self.name)
    }

    fn draw(&self) -> String {
        let mut stage = stage(self.preset);
        stage.keys(&self.keys.replace(['‹', '›'], ""));
        stage.frame();
        let screen = stage.buffer(self.size.width, self.size.height);
        svg(
            &screen,
            ThemeKind::Dark,
            &format!("laggard: {}", self.title),
        )
    }
}

/// Returns a string of keys as Markdown, such as `` `w` *2 s* `Enter` ``.
fn keys_as_markdown(keys: &str) -> String {
    let mut words = Vec::new();
    let mut keys = keys.chars().peekable();
    while let Some(key) = keys.next() {
        words.push(match key {
            '·' => continue,
            '|' => {
                let mut seconds = 1;
                while keys.next_if_eq(&'|').is_some() {
                    seconds += 1;
                }
                format!("*{seconds} s*")
            }
            '‹' => {
                let typed: String = keys.by_ref().take_while(|key| *key != '›').collect();
                format!("`{typed}`")
            }
            '⏎' => "`Enter`".into(),
            '⎋' => "`Esc`".into(),
            '▼' => "`↓`".into(),
            '►' => "`→`".into(),
            '⇥' => "`Tab`".into(),
            ' ' => "`Space`".into(),
            other => format!("`{other}`"),
        });
    }
    words.join(" ")
}

fn gallery() -> String {
    let mut text = String::from(
        "# Gallery\n\nThe program drew these screens for this page. Each names the keys that lead there; \
         *2 s* means to let two seconds pass.\n",
    );
    for plate in PLATES {
        // Writing to a String cannot fail.
        let _ = write!(
            text,
            "\n## {title}\n\n`laggard {}`, then {}. {}\n\n![{title}]({})\n",
            plate.preset,
            keys_as_markdown(plate.keys),
            plate.see,
            plate.file(),
            title = plate.title
        );
    }
    text.push_str(
        "\n## The class joins\n\n`laggard --serve=lan favorite-color`, then `:` `join` `Enter`: phones that open the code read, write and \
         vote ([how](class.md)).\n\n![The screen with a QR code, the address and who has \
         joined](pictures/join.svg)\n\n![The page on a phone](pictures/phone.png)\n",
    );
    text
}

fn stage(preset: &str) -> Stage {
    let text = builtin_text(preset).expect("built in");
    let scenario = laggard_preset::parse(preset, text.as_bytes()).expect("valid");
    let mut stage = Stage::for_newcomer(scenario);
    stage.theme(ThemeKind::Dark, ColourDepth::True);
    stage
}

/// A moving picture of the README.
struct Film {
    /// The stem of its file.
    name: &'static str,
    title: &'static str,
    preset: &'static str,
    /// The keys that are pressed before the film begins.
    setup: &'static str,
    /// Each key with the time until the next one, in tenths of a second. The first is empty.
    keys: &'static [(&'static str, u16)],
    /// The frame for viewers that show no animation, in seconds from the start.
    still: u64,
}

const FILMS: [Film; 3] = [
    Film {
        name: "first-minute",
        title: "a stale read, and why",
        preset: "favorite-color",
        setup: "",
        keys: &[
            ("", 8),
            ("w", 12),
            ("2", 6),
            ("r", 20),
            ("e", 45),
            ("g", 50),
        ],
        still: 4,
    },
    Film {
        name: "partition",
        title: "writes on both sides of a partition, and the heal",
        preset: "favorite-color",
        setup: "K►►⎋",
        keys: &[
            ("", 10),
            ("1", 3),
            ("p", 10),
            ("2", 3),
            ("p", 15),
            ("w", 10),
            ("3", 3),
            ("w", 50),
            ("P", 10),
            ("g", 75),
        ],
        still: 7,
    },
    Film {
        name: "two-waves",
        title: "two writes spread over 64 replicas and meet",
        preset: "two-waves",
        setup: "n",
        keys: &[("", 15), ("n", 35), ("n", 40), ("n", 45)],
        still: 4,
    },
];

impl Film {
    /// Renders the film. The keys pressed so far are listed below the screen, and the newest is
    /// highlighted.
    fn draw(&self) -> String {
        let Size { width, height } = PROJECTOR;
        let mut stage = stage(self.preset);
        stage.keys(self.setup);
        let mut film = AnimatedSvg::new(ThemeKind::Dark, (width, height + 2).into());
        let mut tenths = 0;
        for (pressed, &(key, lasts)) in self.keys.iter().enumerate() {
            stage.keys(key);
            for tenth in 0..lasts {
                let mut picture = Buffer::empty(Rect::new(0, 0, width, height + 2));
                picture.merge(&stage.buffer(width, height));
                picture.set_string(1, height + 1, "you press", Style::new());
                for (place, (key, _)) in (1..).zip(&self.keys[1..=pressed]) {
                    let is_new = usize::from(place) == pressed && tenth < 10;
                    let style = if is_new {
                        Modifier::BOLD | Modifier::REVERSED
                    } else {
                        Modifier::BOLD
                    };
                    picture.set_string(8 + 4 * place, height + 1, format!(" {key} "), style);
                }
                film.add(Duration::from_millis(100 * tenths), &picture);
                tenths += 1;
                stage.wait(100);
                stage.frame();
            }
        }
        film.set_still_frame(Duration::from_secs(self.still));
        let title = format!("laggard: {}", self.title);
        film.render(Duration::from_millis(100 * tenths), &title)
    }
}

/// Renders the moment at which the two sides of a partition have acknowledged different values.
fn split_brain() -> String {
    let mut stage = stage("split-brain");
    stage.keys("nn||||");
    let snapshot = stage.snapshot();
    let size = Size::new(110, 22);
    let picture = render_for_export(&mut stage.ui, &snapshot, size);
    svg(
        &picture,
        ThemeKind::Dark,
        "laggard: both sides of a partition have sold the same seat",
    )
}

/// Asserts that `file` contains `drawn`. With `UPDATE_DOCS` set, writes the file instead.
fn check_drawn(file: &str, drawn: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(file);
    if env::var_os("UPDATE_DOCS").is_some() {
        fs::create_dir_all(path.parent().expect("a folder")).expect("writable");
        fs::write(&path, drawn).expect("writable");
    } else {
        let known = fs::read_to_string(&path).unwrap_or_default();
        assert!(
            known == drawn,
            "{file} is old: RUNS=all UPDATE_DOCS=1 cargo test -p laggard --lib gallery"
        );
    }
}

#[test]
fn the_gallery_shows_what_the_program_draws() {
    check_drawn("docs/gallery.md", &gallery());
    for plate in PLATES {
        check_drawn(&format!("docs/{}", plate.file()), &plate.draw());
    }
    for film in sample(&FILMS, FILMS.len()) {
        check_drawn(&format!("docs/pictures/{}.svg", film.name), &film.draw());
    }
    check_drawn("docs/pictures/split-brain.svg", &split_brain());
}

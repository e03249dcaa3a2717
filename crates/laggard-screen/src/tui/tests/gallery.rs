//! Draws the pictures of the book that need key presses.
//! `RUNS=all UPDATE_DOCS=1 cargo test -p laggard-screen --lib gallery` writes them again.

use std::{env, fs, time::Duration};

use laggard_term::{
    svg::{AnimatedSvg, svg},
    theme::{ColourDepth, ThemeKind},
};
use laggard_testkit::{built_in, sample};
use ratatui::{
    buffer::Buffer,
    layout::{Rect, Size},
    style::{Modifier, Style},
};

use super::driver::Driver;
use crate::tui::frame::export::render_for_export;

/// One screen in the book.
struct Plate {
    /// The stem of its file.
    name: &'static str,
    title: &'static str,
    preset: &'static str,
    /// The keys, as [`Driver::keys`] takes them.
    keys: &'static str,
    size: Size,
}

const PROJECTOR: Size = Size::new(80, 24);

const PLATES: &[Plate] = &[
    Plate {
        name: "stale-read",
        title: "A stale read",
        preset: "favorite-color",
        keys: "w|2r",
        size: PROJECTOR,
    },
    Plate {
        name: "why",
        title: "Why was it stale?",
        preset: "favorite-color",
        keys: "w|2re",
        size: PROJECTOR,
    },
    Plate {
        name: "partition",
        title: "Writes on both sides of a partition",
        preset: "favorite-color",
        keys: "2pw|3w||||",
        size: Size::new(120, 36),
    },
    Plate {
        name: "links",
        title: "A slow link and a one-way cut",
        preset: "favorite-color",
        keys: "1l2++⎋2l3o⎋2w|",
        size: PROJECTOR,
    },
    Plate {
        name: "five",
        title: "Two against three",
        preset: "favorite-color",
        keys: "K►►▼▼►►▼►►⎋1p2pw3w||",
        size: PROJECTOR,
    },
    Plate {
        name: "lost-write",
        title: "A lost write",
        preset: "favorite-color",
        keys: "2pw|3w||||Pg||||||||||",
        size: PROJECTOR,
    },
    Plate {
        name: "quorum",
        title: "Quorums that overlap",
        preset: "quorum",
        keys: "nn||",
        size: PROJECTOR,
    },
    Plate {
        name: "failover",
        title: "A failover",
        preset: "redis-failover",
        keys: "n|n||nnn|||",
        size: PROJECTOR,
    },
    Plate {
        name: "siblings",
        title: "Siblings",
        preset: "cart-siblings",
        keys: "nn||n||n||n||",
        size: PROJECTOR,
    },
    Plate {
        name: "question",
        title: "A question of the course",
        preset: "lesson-why",
        keys: "n|n|n|n|",
        size: PROJECTOR,
    },
    Plate {
        name: "save",
        title: "Saving a session",
        preset: "favorite-color",
        keys: "w|2r:save",
        size: PROJECTOR,
    },
    Plate {
        name: "timeline",
        title: "The Timeline tab",
        preset: "favorite-color",
        keys: "3pw|1w|||||P||||||||||||⇥",
        size: PROJECTOR,
    },
    Plate {
        name: "settings",
        title: "Settings",
        preset: "favorite-color",
        keys: "w|2rK▼▼►",
        size: PROJECTOR,
    },
    Plate {
        name: "comparison",
        title: "One seed under two settings",
        preset: "favorite-color",
        keys: "Vread level all⏎w|2r",
        size: PROJECTOR,
    },
    Plate {
        name: "phone",
        title: "On a phone",
        preset: "favorite-color",
        keys: "w|2r",
        size: Size::new(40, 28),
    },
];

impl Plate {
    fn file(&self) -> String {
        format!("pictures/gallery/{}.svg", self.name)
    }

    fn draw(&self) -> String {
        let mut driver = driver(self.preset);
        driver.keys(self.keys);
        driver.frame();
        let screen = driver.buffer(self.size.width, self.size.height);
        svg(
            &screen,
            ThemeKind::Dark,
            &format!("laggard: {}", self.title),
        )
    }
}

fn driver(preset: &str) -> Driver {
    let scenario = built_in(preset);
    let mut driver = Driver::for_newcomer(scenario);
    driver.theme(ThemeKind::Dark, ColourDepth::True);
    driver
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

const FILMS: [Film; 2] = [
    Film {
        name: "first-minute",
        title: "a stale read, and why",
        preset: "favorite-color",
        setup: "",
        keys: &[
            ("", 8),
            ("w", 24),
            ("2", 6),
            ("r", 20),
            ("e", 45),
            ("g", 50),
        ],
        still: 5,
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
        let mut driver = driver(self.preset);
        driver.keys(self.setup);
        let mut film = AnimatedSvg::new(ThemeKind::Dark, (width, height + 2).into());
        let mut tenths = 0;
        for (pressed, &(key, lasts)) in self.keys.iter().enumerate() {
            driver.keys(key);
            for tenth in 0..lasts {
                let mut picture = Buffer::empty(Rect::new(0, 0, width, height + 2));
                picture.merge(&driver.buffer(width, height));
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
                driver.wait(100);
                driver.frame();
            }
        }
        film.set_still_frame(Duration::from_secs(self.still));
        let title = format!("laggard: {}", self.title);
        film.render(Duration::from_millis(100 * tenths), &title)
    }
}

/// Renders the moment at which the two sides of a partition have acknowledged different values.
fn split_brain() -> String {
    let mut driver = driver("split-brain");
    driver.keys("nn||||");
    let snapshot = driver.snapshot();
    let size = Size::new(110, 22);
    let picture = render_for_export(&mut driver.ui, &snapshot, size);
    svg(
        &picture,
        ThemeKind::Dark,
        "laggard: both sides of a partition have sold the same seat",
    )
}

/// Asserts that `file` contains `drawn`. With `UPDATE_DOCS` set, writes the file instead.
pub(crate) fn check_drawn(file: &str, drawn: &str) {
    let path = laggard_testkit::repository().join(file);
    if env::var_os("UPDATE_DOCS").is_some() {
        fs::create_dir_all(path.parent().expect("a folder")).expect("writable");
        fs::write(&path, drawn).expect("writable");
    } else {
        let known = fs::read_to_string(&path).unwrap_or_default();
        assert!(
            known == drawn,
            "{file} is old: RUNS=all UPDATE_DOCS=1 cargo test -p laggard-screen --lib gallery"
        );
    }
}

#[test]
fn the_gallery_shows_what_the_program_draws() {
    for plate in PLATES {
        check_drawn(&format!("docs/{}", plate.file()), &plate.draw());
    }
    for film in sample(&FILMS, FILMS.len()) {
        check_drawn(&format!("docs/pictures/{}.svg", film.name), &film.draw());
    }
    check_drawn("docs/pictures/split-brain.svg", &split_brain());

    let mut driver = driver("cap");
    super::traffic::demonstrate_cap(&mut driver);
    let screen = driver.buffer(PROJECTOR.width, PROJECTOR.height);
    let title = "laggard: two partitions under traffic";
    check_drawn(
        "docs/pictures/cap.svg",
        &svg(&screen, ThemeKind::Dark, title),
    );
}

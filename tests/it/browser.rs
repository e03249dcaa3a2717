//! Checks exported images and handouts in a real browser, and recordings in the asciinema player.

use std::{env, fs, path::Path};

use laggard_screen::presets::lesson_names;
use laggard_testkit::missing;
use serde_json::json;
use tempfile::NamedTempFile;

use crate::{
    binary::{RunToEnd as _, laggard},
    recording,
    support::chromium::Browser,
};

fn page_file(html: &str) -> NamedTempFile {
    let file = NamedTempFile::with_suffix(".html").expect("a file");
    fs::write(&file, html).expect("a file");
    file
}

/// Opens a page that has nothing but `body`.
fn show(browser: &mut Browser, body: &str) {
    let page = page_file(&format!("<!doctype html><meta charset=\"utf-8\">{body}"));
    browser.open(&format!("file://{}", page.path().display()));
}

/// Measures how far each letter of an image is from the centre of its cell. Returns the number of
/// letters and the greatest offset.
const MEASURE: &str = "
  const texts = [...document.querySelectorAll('svg text')];
  let [letters, worst, where] = [0, 0, ''];
  for (const text of texts) {
    const middle = text.getAttribute('text-anchor') === 'middle';
    for (let i = 0; i < text.getNumberOfChars(); i++, letters++) {
      const [from, to] = [text.getStartPositionOfChar(i).x, text.getEndPositionOfChar(i).x];
      const cell = Number(text.getAttribute('x')) + (middle ? 0 : 9 * i + 4.5);
      const off = Math.abs((from + to) / 2 - cell);
      if (off > worst) [worst, where] = [off, text.textContent];
    }
  }
  ({letters, worst, where})
";

#[test]
#[ignore = "needs Chromium"]
fn a_browser_draws_every_letter_in_its_column() {
    for (preset, at) in [("favorite-color", "1.5s"), ("split-brain", "6s")] {
        let Some(mut browser) = Browser::phone() else {
            return;
        };
        show(
            &mut browser,
            &laggard(["export", preset, "--format", "svg", "--at", at]).printed(),
        );
        let found = browser.run(MEASURE);
        assert!(found["letters"].as_u64() > Some(150), "{found}");
        assert!(
            found["worst"].as_f64().is_some_and(|off| off < 2.0),
            "a cell is 9 pixels wide: {found}"
        );
    }
}

/// Seeks to each marker, then plays to the end. Each time it waits until the terminal shows the
/// expected frame, or until time is up.
const PLAY: &str = "
  const rows = () => [...document.querySelectorAll('.ap-term-text .ap-row')].map(l => l.textContent.trimEnd());
  const shows = async wanted => {
    for (let i = 0; i < 1000 && rows().join('\\n').trimEnd() !== wanted; i++)
      await new Promise(requestAnimationFrame);
    return rows().join('\\n').trimEnd();
  };
  (async () => {
    const player = AsciinemaPlayer.create({data: recording}, document.getElementById('player'), {speed: 20});
    const ended = new Promise(done => player.addEventListener('ended', done));
    const seen = [];
    for (let marker = 0; marker + 1 < wanted.length; marker++) {
      await player.seek({marker});
      seen.push(await shows(wanted[marker]));
    }
    await player.seek(0);
    await player.play();
    await ended;
    seen.push(await shows(wanted.at(-1)));
    return seen;
  })();
";

#[test]
#[ignore = "needs Chromium and asciinema-player"]
fn a_player_shows_the_frame_of_each_marker_and_plays_to_the_end() {
    let Some(player) = env::var_os("ASCIINEMA_PLAYER") else {
        return missing("npm's asciinema-player, in the folder that ASCIINEMA_PLAYER names");
    };
    let Some(mut browser) = Browser::phone() else {
        return;
    };
    let recording = recording::export();
    let (frames, _) = recording::moments(&recording);
    // The player draws half and quarter blocks as shapes, so they are missing from its text.
    let without_blocks = |frame: &String| {
        let frame = frame.replace(|sign| "▀▄▌▐▖▗▘▙▚▛▜▝▞▟".contains(sign), " ");
        frame
            .lines()
            .map(str::trim_end)
            .collect::<Vec<_>>()
            .join("\n")
    };
    let frames: Vec<String> = frames.iter().map(without_blocks).collect();
    let script = Path::new(&player).join("dist/bundle/asciinema-player.min.js");
    show(&mut browser, "<div id=\"player\"></div>");
    browser.run(&(fs::read_to_string(script).expect("the player") + ";null"));
    let frames = json!(frames);
    let constants = format!("const recording = {}, wanted = {frames};", json!(recording));
    assert_eq!(browser.run(&(constants + PLAY)), frames);
}

/// A JavaScript expression for the texts that are visible in the drawing.
const SEEN: &str =
    "[...document.querySelectorAll('#run [data-s]')].filter(part => part.style.display !== 'none')
  .flatMap(part => [...part.querySelectorAll('text')].map(text => text.textContent))";

#[test]
#[ignore = "needs Chromium"]
fn a_handout_opens_at_a_moment_follows_the_slider_and_answers_when_it_is_asked() {
    let Some(mut browser) = Browser::phone() else {
        return;
    };
    let page = page_file(&laggard(["handout", "replicas", "--format", "html"]).printed());
    browser.lose_network(&json!(true));

    // Rome has missed Ann's second write.
    browser.open(&format!("file://{}#t=1.2s", page.path().display()));
    browser.wait(&format!("{SEEN}.includes('behind')"));
    // At a question, the drawing does not give the answer away.
    browser.run("location.hash = '#t=1.5s'");
    browser.wait(&format!("!{SEEN}.includes('behind')"));
    browser
        .wait("document.querySelector('#story .now').textContent.includes('What does Cleo read')");
    browser.run("location.hash = '#t=1s'");
    browser.wait(&format!("{SEEN}.includes('behind')"));
    browser.wait("document.getElementById('clock').textContent === '1 s'");

    let drag = "const slider = document.getElementById('time');
      slider.value = slider.max;
      slider.dispatchEvent(new Event('input'));";
    browser.run(&format!("{{{drag}}}"));
    browser.wait(
        "location.hash === '#t=' + document.getElementById('time').dataset.names.split(' ').pop()",
    );
    browser.wait(&format!("!{SEEN}.includes('behind')"));

    let answer = "document.querySelector('.answer').checkVisibility()";
    assert_eq!(browser.run(answer), false, "it is covered");
    browser.run("document.querySelector('#story summary').click()");
    browser.wait(answer);
    browser.wait("location.hash === '#t=0s'");
    browser.wait(&format!("{SEEN}.includes('behind')"));
}

#[test]
#[ignore = "needs Chromium"]
fn a_handout_on_a_phone_shows_each_question_beside_its_picture_before_the_answer_opens() {
    let page = page_file(&laggard(["handout", "quorum", "--format", "html"]).printed());
    for (width, height) in [(390, 844), (844, 390)] {
        let Some(mut browser) = Browser::phone() else {
            return;
        };
        browser.resize(width, height);
        browser.open(&format!("file://{}", page.path().display()));
        for words in ["Alice contacts Amsterdam", "What is the smallest R"] {
            browser.press("next");
            browser.wait(&format!(
                "(() => {{ const text = document.querySelector('.now > p, .now legend');
                const box = text.getBoundingClientRect();
                const run = document.getElementById('run').getBoundingClientRect();
                return text.textContent.includes('{words}') && box.top >= 0 && box.bottom <= innerHeight
                  && (box.top >= run.bottom || box.left >= run.right) && run.height <= innerHeight }})()"
            ));
            assert_eq!(browser.run("document.querySelector('[open]')"), json!(null));
        }
    }
}

#[test]
#[ignore = "needs Chromium"]
fn without_its_slider_a_handout_hides_a_later_picture_until_the_earlier_answer_is_open() {
    let Some(mut browser) = Browser::phone() else {
        return;
    };
    let page = page_file(&laggard(["handout", "merging", "--format", "html"]).printed());
    browser.open(&format!("file://{}", page.path().display()));
    browser.run("document.documentElement.classList.remove('live')");
    // The second question is about the counter of the first, and the others are about other keys.
    let visible = "[...document.querySelectorAll('.asks')].slice(1)
      .map(question => question.querySelector('figure').checkVisibility())";
    assert_eq!(browser.run(visible), json!([false, true, true]));
    browser.run("document.querySelector('#story summary').click()");
    assert_eq!(browser.run(visible), json!([true, true, true]));
}

#[test]
#[ignore = "needs Chromium"]
fn a_handout_in_landscape_has_one_page_for_each_step() {
    let Some(mut browser) = Browser::phone() else {
        return;
    };
    for (arguments, steps) in [
        (
            &["handout", "lag", "--format", "html"][..],
            "header, #story > li, .asks > details, .rule, footer",
        ),
        (&["handout", "lag", "--format", "html", "--answers"], "div"),
    ] {
        let page = page_file(&laggard(arguments).printed());
        browser.open(&format!("file://{}", page.path().display()));
        let steps = browser.run(&format!("document.querySelectorAll('{steps}').length"));
        assert_eq!(steps, browser.count_landscape_pages(), "{arguments:?}");
    }
}

/// Renders an SVG image in the browser, and returns its width and a `w` or `b` for each pixel.
const PIXELS: &str = "(async () => {
    const picture = new Image();
    picture.src = 'data:image/svg+xml,' + encodeURIComponent(svg);
    await picture.decode();
    const canvas = Object.assign(document.createElement('canvas'), {width: picture.width, height: picture.height});
    const brush = canvas.getContext('2d');
    brush.drawImage(picture, 0, 0);
    const {data} = brush.getImageData(0, 0, canvas.width, canvas.height);
    let pixels = '';
    for (let at = 1; at < data.length; at += 4) pixels += data[at] > 127 ? 'w' : 'b';
    return [canvas.width, pixels];
  })()";

#[test]
#[ignore = "needs Chromium"]
fn the_code_in_the_gallery_can_be_scanned() {
    let Some(mut browser) = Browser::phone() else {
        return;
    };
    let picture = json!(include_str!("../../docs/pictures/join.svg"));
    let drawn = browser.run(&format!("var svg = {picture}; {PIXELS}"));
    let width = usize::try_from(drawn[0].as_u64().expect("a width")).expect("a small picture");
    let pixels = drawn[1].as_str().expect("pixels").as_bytes();
    let bright = |x, y| {
        if pixels[y * width + x] == b'w' {
            255
        } else {
            0
        }
    };
    let mut seen = rqrr::PreparedImage::prepare_from_greyscale(width, pixels.len() / width, bright);
    let (_, text) = seen
        .detect_grids()
        .first()
        .expect("a code")
        .decode()
        .expect("a code that can be read");
    assert_eq!(text, "HTTP://192.168.1.5:8080/?code=K7QM");
}

/// Steps through all frames. Returns those in which something is drawn outside the picture's box, or
/// in which that box does not fit the window.
const CROPPED_FRAMES: &str = "(() => {
  const picture = document.querySelector('#run svg'), room = picture.viewBox.baseVal;
  return names.filter((name, frame) => {
    show(frame);
    const drawn = picture.firstElementChild.getBBox(), box = picture.getBoundingClientRect();
    // A letter's box is a little larger than its cell.
    return drawn.x + drawn.width > room.x + room.width + 4 || drawn.y + drawn.height > room.y + room.height + 4
      || box.left < 0 || box.right > innerWidth || box.height > innerHeight;
  });
})()";

#[test]
#[ignore = "needs Chromium"]
fn each_frame_of_each_handout_is_whole_on_a_phone_and_on_a_laptop() {
    let Some(mut browser) = Browser::phone() else {
        return;
    };
    for lesson in lesson_names() {
        let page = page_file(&laggard(["handout", &lesson, "--format", "html"]).printed());
        browser.open(&format!("file://{}", page.path().display()));
        for (width, height) in [(390, 720), (1_280, 720)] {
            browser.resize(width, height);
            assert_eq!(
                browser.run(CROPPED_FRAMES),
                json!([]),
                "{lesson} at {width}"
            );
        }
    }
}

#[test]
#[ignore = "needs Chromium"]
fn the_line_below_a_picture_does_not_tell_what_its_hidden_card_holds() {
    let Some(mut browser) = Browser::phone() else {
        return;
    };
    let page = page_file(&laggard(["handout", "conflicts", "--format", "html"]).printed());
    browser.open(&format!("file://{}", page.path().display()));
    let lines = browser.run(
        "[...document.querySelectorAll('.asks')].map(question => {
          show(at(question));
          return document.getElementById('happens').textContent;
        })",
    );
    assert!(
        lines[0].as_str().is_some_and(|line| !line.is_empty()),
        "{lines}"
    );
    assert!(!lines.to_string().contains(" kept "), "{lines}");
}

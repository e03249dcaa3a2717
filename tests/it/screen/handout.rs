//! Opens an HTML handout as a local file in a phone-sized browser, without a network.

use std::process::Command;

use serde_json::json;

use super::{LAGGARD, chromium::Browser, class::skip, folder};

/// A JavaScript expression for the texts that are visible in the drawing.
const SEEN: &str =
    "[...document.querySelectorAll('#run [data-s]')].filter(part => part.style.display !== 'none')
  .flatMap(part => [...part.querySelectorAll('text')].map(text => text.textContent))";

#[test]
fn the_page_opens_at_a_moment_follows_the_slider_and_answers_when_it_is_asked() {
    let folder = folder("handout");
    let Some(mut browser) = Browser::phone(&folder.join("profile")) else {
        return skip("no Chromium on the PATH: can the run on a handout be dragged through?");
    };
    let page = folder.join("lesson.html");
    let written = Command::new(LAGGARD)
        .args(["handout", "replicas", "--format", "html", "-o"])
        .arg(&page)
        .status();
    assert!(written.expect("a program").success());
    browser.lose_network(&json!(true));

    // Rome has missed Ann's second write.
    browser.open(&format!("file://{}#t=2s", page.display()));
    browser.wait(&format!("{SEEN}.includes('behind')"));
    // At a question, the drawing does not give the answer away.
    browser.run("location.hash = '#t=2.5s'");
    browser.wait(&format!("!{SEEN}.includes('behind')"));
    browser
        .wait("document.querySelector('#story .now').textContent.includes('What does Cleo read')");
    browser.run("location.hash = '#t=1s'");
    browser.wait(&format!("{SEEN}.includes('behind')"));
    browser.wait("document.getElementById('clock').textContent === '1.00s'");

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
    browser.picture(&folder.join("phone.png"));
}

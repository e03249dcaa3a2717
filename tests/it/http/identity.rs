//! A client cannot impersonate another, or use up the session slots that others need.

use serde_json::json;

use crate::http::{CLASS, Server, header};

const READ: &str = "GET /kv/user123.profile";

fn in_session(secret: &str) -> String {
    format!("{CLASS}\r\nLaggard-Session: {secret}")
}

/// Joins the class as a new phone. Returns its headers, or `None` if it gets no session slot.
fn join(server: &Server, name: &str) -> Option<String> {
    let answer = server.answer("POST /join", CLASS, &json!({"name": name}).to_string());
    let cookie = header(&answer, "set-cookie")?
        .split(';')
        .next()
        .filter(|cookie| cookie.starts_with("laggard="))?;
    Some(format!("{CLASS}\r\nCookie: {cookie}"))
}

#[test]
fn only_its_secret_continues_a_session() {
    let server = Server::start_for_class();
    let ada = join(&server, "ada").expect("a place");
    assert_eq!(server.ask_with("POST /class", &ada, "{}").0, 200);
    let begun = server.answer(READ, &in_session("new"), "");
    let secret = header(&begun, "laggard-session").expect("a secret");
    let token = ada.rsplit('=').next().expect("a token");
    for name in ["@ada", "session1", "user123", token] {
        assert_eq!(
            server
                .ask_with("PUT /kv/note", &in_session(name), "forged")
                .0,
            409,
            "{name}"
        );
    }
    let continued = server.answer(READ, &in_session(secret), "");
    assert_eq!(header(&continued, "laggard-client"), Some("session1"));
}

#[test]
fn a_secret_stays_out_of_the_history_and_ends_with_its_session() {
    let server = Server::start("user-profile");
    let refused = server.answer("GET /kv/nothing", &in_session("new"), "");
    assert_eq!(
        header(&refused, "laggard-session"),
        None,
        "the cluster has no client for it"
    );
    let begun = server.answer(READ, &in_session("new"), "");
    let [secret, client] =
        ["laggard-session", "laggard-client"].map(|name| header(&begun, name).expect(name));
    for request in ["GET /history?format=json", "GET /state"] {
        let printed = server.ask(request, "").1;
        assert!(
            printed.contains(client) && !printed.contains(secret),
            "{printed}"
        );
    }
    assert_eq!(server.ask("POST /leave", client).0, 200);
    assert_eq!(server.ask(&format!("{READ}?client={client}"), "").0, 200);
    assert_eq!(
        server.ask_with(READ, &in_session(secret), "").0,
        409,
        "another client has that name now"
    );
}

#[test]
#[ignore = "slow"]
fn a_class_of_sixty_gets_in_beside_a_flood_from_its_own_address() {
    let server = Server::start_for_class();
    let flood = |round: usize| {
        for number in 0..550 {
            server.ask_with(READ, &in_session("new"), "");
            join(&server, &format!("flood{round}-{number}"));
        }
    };
    flood(0);
    let reads = |phone: &String| server.ask_with("POST /class", phone, "{}").0 == 200;
    let class: Vec<String> = (0..60)
        .filter_map(|number| join(&server, &format!("pupil{number}")).filter(reads))
        .collect();
    flood(1);
    assert_eq!(class.into_iter().filter(reads).count(), 60);
}

#[test]
#[ignore = "needs time"]
fn one_address_cannot_use_up_the_clients_or_the_keys_of_a_run() {
    let server = Server::start_for_class();
    let visit = |_: &usize| {
        let Some(phone) = join(&server, "ada") else {
            return false;
        };
        server.ask_with("POST /class", &phone, "{}").0 == 200
            && server.ask_with("DELETE /join", &phone, "").0 == 200
    };
    assert!((100..300).contains(&(0..300).take_while(visit).count()));
    let mut statuses =
        (0..1_200).map(|key| server.ask_with(&format!("PUT /kv/k{key}"), CLASS, "1").0);
    assert_eq!(statuses.find(|status| *status != 200), Some(429));
    assert_eq!(server.ask_with("PUT /kv/k0", CLASS, "2").0, 200);
}

#[test]
fn a_name_that_looks_like_another_or_like_nothing_is_refused() {
    let server = Server::start("user-profile");
    let join = |name: &str| {
        server
            .ask("POST /join", &json!({"name": name}).to_string())
            .0
    };
    assert_eq!(["Ada", "Bill", "TOM", "Zoë"].map(join), [200; 4]);
    for name in [
        "aDA",
        "\u{410}d\u{430}",
        "\u{391}da",
        "Ａｄａ",
        "𝐀𝐝𝐚",
        "Ada\u{307}",
        "Ada\u{93c}",
        "A\u{34f}da",
        "Ada\u{3164}",
        "\u{301}Ada",
        "BiII",
        "Bi11",
        "\u{422}\u{41e}\u{41c}",
        "T0M",
        "Zoe\u{308}",
    ] {
        assert_eq!(join(name), 409, "{name:?}");
    }
    for name in [
        "\u{3164}",
        "\u{115f}\u{1160}",
        "\u{ffa0}",
        "\u{345}",
        "\u{93e}",
        "-\u{3164}-",
        "\u{13441}",
    ] {
        assert_eq!(join(name), 400, "{name:?}");
    }
}

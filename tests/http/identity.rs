//! Nobody speaks for another, and nobody takes the places of the others.

use serde_json::json;

use crate::Server;

#[test]
fn a_name_that_looks_like_another_or_like_nothing_is_refused() {
    let server = Server::start("user-profile");
    let join = |name: &str| server.ask("POST /join", &json!({"name": name}).to_string()).0;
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
    for name in ["\u{3164}", "\u{115f}\u{1160}", "\u{ffa0}", "\u{345}", "\u{93e}", "-\u{3164}-", "\u{13441}"]
    {
        assert_eq!(join(name), 400, "{name:?}");
    }
}

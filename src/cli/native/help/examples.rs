//! The examples in the help. A subcommand whose examples need more words has them in its own
//! `after_help` instead.

/// The arguments of a command line, and what it does.
type Example = (&'static str, &'static str);

const PROGRAM: &[Example] = &[
    ("", "watch a first example"),
    ("quorum --set levels=one", "watch a changed preset"),
    ("why split-brain", "get the cause and the fixes"),
    ("lesson", "take the course"),
    (
        "judge \"P1: W(x)a / P2: R(x)a\"",
        "solve a textbook's exercise",
    ),
    ("--version", "print the version"),
];

const SUBCOMMANDS: &[Example] = &[
    ("list", "list all presets, in groups"),
    ("list partition", "list those that have a partition"),
    ("run split-brain", "print every event and the verdict"),
    ("why split-brain", "explain the worst problem"),
    (
        "run lab-1 --program replica.py",
        "test a replica that you wrote",
    ),
    ("play", "choose a level from the list"),
    ("play --serve=lan", "let a class vote on each move by phone"),
    ("play github-2018", "begin at this level"),
    (
        "serve user-profile 8080",
        "serve this machine only, on port 8080",
    ),
    (
        "serve user-profile lan",
        "let other machines join with a code",
    ),
    ("systems", "compare all systems"),
    ("systems cassandra", "print its defaults with their sources"),
    ("lesson", "begin or continue the course"),
    ("lesson part2", "begin at this part"),
    ("lesson quorum cap", "take only these lessons"),
    ("lesson part1 --student ann --seed 2027", "do the homework"),
    ("lesson --serve=lan", "let a class vote by phone"),
    (
        "notes",
        "follow the lesson that is open in another terminal",
    ),
    ("handout quorum -o quorum.md", "one lesson as Markdown"),
    ("handout part1 -o part1.html", "a whole part, to print"),
    (
        "handout part1 --answers -o answers.html",
        "the answers to that part",
    ),
    (
        "handout part1 --versions 30 -o exam.html",
        "an exam, with a new seed",
    ),
    ("handout part1 -o quiz.xml", "a quiz for Moodle"),
    ("new photo", "create photo.yaml"),
    ("new replica.py", "create a replica in Python"),
    ("check photo.yaml", "check a file of your own"),
    (
        "why postgres-saved-profile --seeds 1..100",
        "try each fix 100 times",
    ),
    ("sweep quorum --seeds 100 -o runs.csv", "a row for each run"),
    ("sweep quorum --over levels=one,all", "compare settings"),
    (
        "sweep my.yaml --over system=postgres,redis",
        "compare systems",
    ),
    (
        "sweep quorum --shard 3/100 --checkpoint results",
        "run one shard",
    ),
    ("sweep merge results --format csv", "join the shards"),
    (
        "judge \"P1: W(x)a / P2: R(x)a R(x)NIL\"",
        "judge it by every model",
    ),
    ("judge exam.txt --consistency causal", "explain one model"),
    (
        "judge \"P: a b / Q: c d / a -> d\"",
        "compute logical clocks",
    ),
    ("judge exam.txt -o slide.svg", "draw it"),
    ("judge run.edn --model register", "check a recorded history"),
    ("export quorum --at 2s -o run.svg", "draw one moment"),
    ("export quorum -o run.csv", "list the operations"),
    (
        "export quorum --seed 7 --format link",
        "link to the run with this seed",
    ),
    (
        "util schema -o preset.schema.json",
        "save it for your editor",
    ),
    (
        "util completions bash -o laggard.bash",
        "save a script for bash",
    ),
    ("util man -o laggard.1", "save it for `man ./laggard.1`"),
];

/// Returns the paragraph of examples for `laggard --help`.
pub(super) fn of_program() -> String {
    paragraph(PROGRAM)
}

/// Returns the paragraph of examples for a subcommand, if this module has any. `words` start the
/// subcommand, and end with a space.
pub(super) fn of_subcommand(words: &str) -> Option<String> {
    let mut examples = SUBCOMMANDS.to_vec();
    examples.retain(|(arguments, _)| format!("{arguments} ").starts_with(words));
    (!examples.is_empty()).then(|| paragraph(&examples))
}

fn paragraph(examples: &[Example]) -> String {
    let widths = examples.iter().map(|(arguments, _)| arguments.len());
    let width = widths.max().unwrap_or(0);
    let mut lines = vec!["Examples:".to_owned()];
    for (arguments, purpose) in examples {
        lines.push(format!("  laggard {arguments:width$}  {purpose}"));
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use crate::cli::{command_tree::all_commands, native::help::parser};

    /// Splits an example as a shell would, without its redirection and its description.
    fn words(example: &str) -> Vec<&str> {
        let command = example.trim().split("  ").next().unwrap_or_default();
        let command = command.split(" > ").next().unwrap_or_default();
        let mut words = Vec::new();
        for (piece, is_quoted) in command
            .split(['\'', '"'])
            .zip([false, true].into_iter().cycle())
        {
            if is_quoted {
                words.push(piece);
            } else {
                words.extend(piece.split_whitespace());
            }
        }
        words
    }

    #[test]
    fn every_command_has_examples_and_all_of_them_parse() {
        let program = parser();
        for (_, command) in all_commands(&program) {
            let help = command.clone().render_long_help().to_string();
            let examples: Vec<&str> = help
                .lines()
                .filter(|line| line.starts_with("  laggard "))
                .collect();
            assert!(!examples.is_empty(), "{} has none", command.get_name());
            for example in examples {
                // clap reports `--version` as an error that goes to standard output.
                if let Err(error) = parser().try_get_matches_from(words(example)) {
                    assert!(!error.use_stderr(), "{example}\n{error}");
                }
            }
        }
    }
}

//! Runs the commands that a page quotes, and puts their present output into the page.
//!
//! In a code block after `<!-- run -->`, each line that begins with `$ ` is a command, and all other
//! lines are its output. The commands of one page share a folder. A code block after
//! `<!-- file: NAME -->` is saved there as a file.

use anyhow::{Context as _, Result};

use crate::shell::Shell;

const FENCE: &str = "```";

/// Runs a command line, and returns what a page shows of it.
pub type Runner = fn(&Shell, &str) -> Result<String>;

/// Returns `page` with the present output of each of its commands.
///
/// # Errors
///
/// Fails if no code block follows a marker, or if `run` fails.
pub fn refresh(page: &str, shell: &Shell, run: Runner) -> Result<String> {
    let mut refreshed = String::new();
    let mut rest = page;

    while let Some((line, after)) = rest.split_once('\n') {
        refreshed.push_str(line);
        refreshed.push('\n');
        rest = after;

        if let Some(name) = file_name(line) {
            shell.add_file(name, CodeBlock::first_in(rest)?.content)?;
        } else if line == "<!-- run -->" {
            let block = CodeBlock::first_in(rest)?;
            refreshed.push_str(block.before);
            refreshed.push_str(&transcript(shell, run, block.content)?);
            rest = block.after;
        }
    }
    refreshed.push_str(rest);
    Ok(refreshed)
}

/// Returns the content of the code block that `page` marks as the file `name`.
///
/// # Errors
///
/// Fails if the page has no such block.
pub fn quoted_file<'a>(page: &'a str, name: &str) -> Result<&'a str> {
    let (_, rest) = page
        .split_once(&format!("<!-- file: {name} -->"))
        .with_context(|| format!("the page has no file {name}"))?;
    Ok(CodeBlock::first_in(rest)?.content)
}

/// Names the first line in which the `present` text of the file at `path` differs from its `stored`
/// text, with the heading above it.
pub fn first_difference(path: &str, stored: &str, present: &str) -> String {
    let pairs = stored.lines().zip(present.lines());
    let equal = pairs.take_while(|(old, new)| old == new).count();
    let above = stored.lines().take(equal);
    let heading = above
        .filter(|line| line.starts_with("## "))
        .last()
        .unwrap_or_default();
    let [old, new] = [stored, present].map(|text| text.lines().nth(equal).unwrap_or_default());
    format!("{path}:{} {heading}\n-{old:.200}\n+{new:.200}", equal + 1)
}

/// Returns NAME if `line` is `<!-- file: NAME -->`.
fn file_name(line: &str) -> Option<&str> {
    line.strip_prefix("<!-- file: ")?.strip_suffix(" -->")
}

/// Runs the commands of an old transcript, and returns the new one.
fn transcript(shell: &Shell, run: Runner, old: &str) -> Result<String> {
    let mut lines = Vec::new();
    for command in old.lines().filter_map(|line| line.strip_prefix("$ ")) {
        lines.push(format!("$ {command}"));
        for line in run(shell, command)?.lines() {
            lines.push(line.trim_end().to_owned());
        }
    }
    Ok(lines.join("\n") + "\n")
}

/// A text that is split around the content of a fenced code block.
struct CodeBlock<'a> {
    /// The text up to the end of the line with the opening fence.
    before: &'a str,
    content: &'a str,
    /// The text from the closing fence on.
    after: &'a str,
}

impl<'a> CodeBlock<'a> {
    fn first_in(text: &'a str) -> Result<Self> {
        let start = text.find(FENCE).context("no code block follows a marker")?;
        let (opening, _) = text[start..]
            .split_once('\n')
            .context("a code block is empty")?;
        let (before, rest) = text.split_at(start + opening.len() + 1);

        // A block that quotes a fence has a longer one.
        let fence = opening.trim_end_matches(|sign| sign != '`');
        let end = rest.find(fence).context("a code block does not end")?;
        let (content, after) = rest.split_at(end);
        Ok(Self {
            before,
            content,
            after,
        })
    }
}

#[cfg(all(test, unix))]
mod tests {
    use std::path::Path;

    use super::{Result, Shell, refresh};

    fn refreshed(page: &str) -> Result<String> {
        let shell = Shell::new(Path::new("/nowhere/laggard"), Path::new("/nowhere"))?;
        refresh(page, &shell, Shell::run)
    }

    #[test]
    fn only_marked_blocks_get_the_output_of_their_commands() {
        let page = |output: &str| {
            format!(
                "<!-- file: a.txt -->\n```text\nnew\n```\n\
                 <!-- run -->\n```console\n$ cat a.txt\n{output}\n```\n\
                 ```console\n$ cat a.txt\nold\n```\n"
            )
        };
        assert_eq!(refreshed(&page("old")).unwrap(), page("new"));
    }

    #[test]
    fn a_command_that_is_refused_is_an_error() {
        assert!(refreshed("<!-- run -->\n```console\n$ exit 2\n```\n").is_err());
    }

    #[test]
    fn a_longer_fence_can_quote_a_fence() {
        let page = "<!-- run -->\n````console\n$ echo '```'\n```\n````\n";
        assert_eq!(refreshed(page).unwrap(), page);
    }
}

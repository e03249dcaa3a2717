//! Runs the commands that a page quotes, and puts their present output into the page.
//!
//! In a code block after `<!-- run -->`, each line that begins with `$ ` is a command, and all other
//! lines are its output. The commands of one page share a folder. A code block after
//! `<!-- file: NAME -->` is saved there as a file.

use anyhow::{Context as _, Result};

use super::shell::Shell;

const FENCE: &str = "```";

/// Runs a command line, and returns what a page shows of it.
pub(super) type Runner = fn(&Shell, &str) -> Result<String>;

/// Returns `page` with the present output of each of its commands.
pub(super) fn refresh(page: &str, run: Runner) -> Result<String> {
    let shell = Shell::new()?;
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
            refreshed.push_str(&transcript(&shell, run, block.content)?);
            rest = block.after;
        }
    }
    refreshed.push_str(rest);
    Ok(refreshed)
}

/// Returns the content of the code block that `page` marks as the file `name`.
pub(super) fn file<'a>(page: &'a str, name: &str) -> Result<&'a str> {
    let (_, rest) = page
        .split_once(&format!("<!-- file: {name} -->"))
        .with_context(|| format!("the page has no file {name}"))?;
    Ok(CodeBlock::first_in(rest)?.content)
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
        let fence = text.find(FENCE).context("no code block follows a marker")?;
        let fence_length = text[fence..].find('\n').context("a code block is empty")?;
        let (before, rest) = text.split_at(fence + fence_length + 1);

        let end = rest.find(FENCE).context("a code block does not end")?;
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
    use super::{Shell, refresh};

    #[test]
    fn only_marked_blocks_get_the_output_of_their_commands() {
        let page = |output: &str| {
            format!(
                "<!-- file: a.txt -->\n```text\nnew\n```\n\
                 <!-- run -->\n```console\n$ cat a.txt\n{output}\n```\n\
                 ```console\n$ cat a.txt\nold\n```\n"
            )
        };
        assert_eq!(refresh(&page("old"), Shell::run).unwrap(), page("new"));
    }

    #[test]
    fn a_command_that_is_refused_is_an_error() {
        assert!(refresh("<!-- run -->\n```console\n$ exit 2\n```\n", Shell::run).is_err());
    }
}

//! `laggard [PRESET]`: the screen.

use std::sync::Arc;

use laggard_lab::{
    ClockState, JournalFolder, JournalWriter, LaboratoryOptions, LaboratoryRequest,
    StaleReadAction, spawn_with_journal,
};
use laggard_sim::Seed;

use super::{
    args::{AppearanceArgs, ColorArg, PresentationArgs, ScreenArgs, ThemeArg},
    config,
    edition::{self, Server},
    given::{expand_lesson_lists, find_lesson, load},
    output::{CliResult, failure, flush, print},
};
use crate::{
    classroom::bookmark::Bookmark,
    link::RunLink,
    presets::lesson_names,
    system::run_to_end,
    terminal::{
        backdrop::BackgroundQuery,
        guard::{MouseCapture, TerminalGuard},
        theme::{ColourDepth, GlyphChoice, Glyphs, Theme, ThemeKind},
    },
    tui::{
        app,
        ui::{Toggle, Ui, UiOptions},
    },
};

/// The preset that opens if the command names none.
pub(super) const DEFAULT_PRESET: &str = "favorite-color";

pub(super) fn run(args: &ScreenArgs) -> CliResult {
    let preset = args.preset.as_deref().unwrap_or(DEFAULT_PRESET);
    let course = lesson_names().collect();
    let options = LaunchOptions {
        preset,
        seed: args.seed.map(Seed),
        course,
        bookmark: None,
    };
    open_screen(options, &args.presentation)
}

/// The first preset of a screen, and the course around it.
struct LaunchOptions<'a> {
    preset: &'a str,
    seed: Option<Seed>,
    /// The lessons in their order.
    course: Vec<String>,
    /// The place where the user left the course.
    bookmark: Option<Bookmark>,
}

/// `laggard lesson`: opens these lessons; without any, continues where the user left the course.
pub(super) fn run_lessons(wanted: &[String], presentation: &PresentationArgs) -> CliResult {
    let all: Vec<String> = lesson_names().collect();
    let bookmark = Bookmark::read().filter(|_| wanted.is_empty());
    if let Some(left) = bookmark.and_then(Bookmark::resume_point) {
        let preset = DEFAULT_PRESET;
        let course = left.course.clone();
        let options = LaunchOptions {
            preset,
            seed: None,
            course,
            bookmark: Some(left),
        };
        return open_screen(options, presentation);
    }
    let mut course = Vec::new();
    for lesson in expand_lesson_lists(wanted) {
        let name = find_lesson(&lesson)?;
        // An error in the last lesson appears now, not in front of the class.
        if name != "-" {
            load(&name)?;
        }
        course.push(name);
    }
    if course.is_empty() && !wanted.is_empty() {
        let help = "write one lesson per line, such as `quorum` or `my-lesson.yaml`";
        return Err(format!("error: this file lists no lesson\nhelp: {help}"));
    }
    let first = course.first().unwrap_or(&all[0]).clone();
    // One lesson is a start within the course; several are a course of their own.
    let course = if course.len() > 1 { course } else { all };
    open_screen(
        LaunchOptions {
            preset: &first,
            seed: None,
            course,
            bookmark: None,
        },
        presentation,
    )
}

fn open_screen(options: LaunchOptions<'_>, args: &PresentationArgs) -> CliResult {
    let LaunchOptions {
        preset,
        seed,
        course,
        bookmark,
    } = options;
    let appearance = resolve_appearance(&args.appearance)?;
    // Reads a preset on standard input before the screen takes the terminal.
    let scenario = load(preset)?;
    let watcher = args
        .watch
        .then(|| edition::watcher(preset, &course, seed))
        .transpose()?;
    let seed = seed.unwrap_or(scenario.seed);
    let server = args
        .serve
        .map(|address| Server::open(address, args.code.as_deref(), &args.host))
        .transpose()?;
    let server_info = server.as_ref().map(Server::info);
    if let Some(info) = &server_info
        && info.codes.is_some()
    {
        print(&format!("{}\n", super::admin_code::startup_text(info)));
        flush();
    }
    let mut guard =
        TerminalGuard::enter(appearance.mouse).map_err(|error| format!("laggard: {error}"))?;
    let modes = UiOptions {
        big: args.big.unwrap_or(appearance.options.big),
        remote: args.remote.unwrap_or(appearance.options.remote),
        motion: args.motion.unwrap_or(appearance.options.motion),
        cast: args.cast.unwrap_or(appearance.options.cast),
        server: server_info.clone(),
        course: course.into(),
        page: args.page.local_address(),
        ..appearance.options
    };
    let ui = Ui::new(appearance.theme, appearance.glyphs)
        .with_options(modes)
        .with_preset(preset);
    let mut ui = bookmark.iter().fold(ui, Ui::with_lesson_menu);
    if watcher.is_some() {
        ui.status.show("each save of the file plays it again");
    }
    if let Some(info) = &server_info {
        let who = if info.codes.is_some() {
            "phones and programs"
        } else {
            "programs"
        };
        ui.status
            .show(format!("{who} take part at {}", info.join_url(0)));
    }
    args.version_warning()
        .into_iter()
        .for_each(|warning| ui.status.warn(warning));
    let opens_at_end = RunLink::is_link(preset) && scenario.is_saved_session();
    let is_challenge = scenario.allowed_actions.is_some();
    // A pause at the first stale read is for people who begin a run; programs would only meet a stopped clock.
    let first_stale_read = if server.is_some() || opens_at_end {
        StaleReadAction::Ignore
    } else {
        StaleReadAction::Invite
    };
    let start = LaboratoryOptions {
        seed,
        first_stale_read,
        clock: ClockState::Running,
    };
    let screen = async move {
        let folder = JournalFolder::of_user();
        let class = Arc::clone(&ui.class);
        let handle = match server {
            Some(server) => server.spawn(scenario, start, folder, class)?,
            None => spawn_with_journal(scenario, start, JournalWriter::new(folder, class)).0,
        };
        if opens_at_end {
            drop(handle.requests.send(LaboratoryRequest::ToEnd));
        } else if is_challenge {
            drop(handle.requests.send(LaboratoryRequest::Try));
        }
        app::run(&mut guard, ui, handle, appearance.backdrop, watcher).await
    };
    Ok(run_screen(screen))
}

/// Returns the exit status. `screen` owns the terminal, so an error is printed on the restored one.
pub(super) fn run_screen(screen: impl Future<Output = std::io::Result<u8>> + 'static) -> u8 {
    run_to_end(async { screen.await.unwrap_or_else(|error| failure(&error)) })
        .unwrap_or_else(|error| failure(&error))
}

/// How a screen looks, and which input it takes.
#[derive(Debug)]
pub(super) struct Appearance {
    pub(super) theme: Theme,
    pub(super) backdrop: BackgroundQuery,
    pub(super) glyphs: &'static Glyphs,
    pub(super) mouse: MouseCapture,
    /// As they are saved; the flags of a screen go over them.
    pub(super) options: UiOptions,
}

/// Takes each setting from the flags, else the environment, else the file, else the terminal.
pub(super) fn resolve_appearance(flags: &AppearanceArgs) -> CliResult<Appearance> {
    let saved = config::load(|name| std::env::var_os(name))?;
    let variable = |name: &str| std::env::var(name).ok();
    let theme = flags.theme.or(saved.get("theme"));
    let chosen = theme
        .and_then(ThemeArg::kind)
        .or_else(|| ThemeKind::detect(variable));
    let backdrop = if chosen.is_some() {
        BackgroundQuery::Known
    } else {
        BackgroundQuery::of_terminal(variable)
    };
    let kind = chosen.unwrap_or(ThemeKind::Dark);
    let color = flags.color.or(saved.get("color"));
    let depth = color
        .and_then(ColorArg::depth)
        .unwrap_or_else(|| ColourDepth::detect(variable));
    let glyphs = flags
        .glyphs
        .or(saved.get("glyphs"))
        .unwrap_or(GlyphChoice::Auto)
        .resolve(variable);
    let is_mouse_off = flags.no_mouse || flags.mouse.or(saved.get("mouse")) == Some(Toggle::Off);
    let mouse = if is_mouse_off {
        MouseCapture::Off
    } else {
        MouseCapture::On
    };
    let options = UiOptions {
        big: saved.get("big").unwrap_or_default(),
        remote: saved.get("remote").unwrap_or_default(),
        motion: saved.get("motion").unwrap_or_default(),
        mouse,
        cast: saved.get("cast").unwrap_or_default(),
        ..UiOptions::default()
    };
    Ok(Appearance {
        theme: Theme::new(kind, depth),
        backdrop,
        glyphs,
        mouse,
        options,
    })
}

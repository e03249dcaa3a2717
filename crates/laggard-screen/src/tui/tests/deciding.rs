//! The widgets that show why a run ended as it did: the fork of two writes, the logs and the tiles.
//! Each test plays a short script.

mod fork;
mod grid;
mod logs;
mod moment;

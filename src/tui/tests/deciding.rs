//! The widgets that draw what decides: the fork, the logs and the tiles. Each test plays a short script.

mod fork;
mod logs;
mod moment;
mod tiles;

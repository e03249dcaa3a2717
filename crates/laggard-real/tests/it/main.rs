//! Tests of the model and of its advice against real servers.

#![cfg(target_os = "linux")]

mod advice;
mod frozen;
mod lost_answers;
mod played_advice;
mod postgres;
mod redis;
mod server;
mod tool;

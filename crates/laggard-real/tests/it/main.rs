//! The comparison with real Redis and PostgreSQL servers.

mod postgres;
mod redis;
mod tool;

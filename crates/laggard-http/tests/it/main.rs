//! The tests of the HTTP interface that need no process of their own.

mod phones;

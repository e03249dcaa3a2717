//! The tables of `docs/http-reference.md`, from the description of the HTTP interface.

use anyhow::{Context as _, Result};
use serde_yaml::{Mapping, Value};

use super::markdown::{Part, Table, code};
use crate::repository::read;

const PAGE: &str = "docs/http-reference.md";

pub(super) fn parts() -> Result<Vec<Part>> {
    let mut api: Value = serde_yaml::from_str(&read("crates/laggard-http/openapi.yaml")?)?;
    api.apply_merge()?;

    let shared = &api["x-shared"];
    Ok(vec![
        Part::new(PAGE, "endpoints", endpoints(&api["paths"])?),
        Part::new(PAGE, "request headers", request_headers(shared)?),
        Part::new(PAGE, "response headers", response_headers(shared)?),
        Part::new(PAGE, "statuses", statuses(shared)?),
    ])
}

/// Endpoints that have the same summary, and so share a row of the table.
struct EndpointGroup<'a> {
    summary: &'a str,
    requests: Vec<String>,
}

fn endpoints(paths: &Value) -> Result<String> {
    let mut groups: Vec<EndpointGroup<'_>> = Vec::new();
    for (path, operations) in mapping(paths)? {
        for (method, operation) in mapping(operations)? {
            if method == "parameters" {
                continue;
            }
            let request = format!("`{} {}`", text(method)?.to_uppercase(), text(path)?);
            let summary = text(&operation["summary"])?;
            match groups.iter_mut().find(|group| group.summary == summary) {
                Some(group) => group.requests.push(request),
                None => groups.push(EndpointGroup {
                    summary,
                    requests: vec![request],
                }),
            }
        }
    }

    let mut table = Table::new(&["request", "effect"]);
    for group in groups {
        table.add_row(&[&group.requests.join(", "), group.summary]);
    }
    Ok(table.finish())
}

fn request_headers(shared: &Value) -> Result<String> {
    let parameters = shared["parameters"]
        .as_sequence()
        .context("no parameters")?;
    let mut table = Table::new(&["header", "meaning"]);
    for parameter in parameters {
        if parameter["in"] == "header" {
            let name = code(text(&parameter["name"])?);
            table.add_row(&[&name, text(&parameter["description"])?]);
        }
    }
    Ok(table.finish())
}

fn response_headers(shared: &Value) -> Result<String> {
    let mut table = Table::new(&["header", "meaning"]);
    for (name, header) in mapping(&shared["headers"])? {
        table.add_row(&[&code(text(name)?), text(&header["description"])?]);
    }
    Ok(table.finish())
}

fn statuses(shared: &Value) -> Result<String> {
    let mut table = Table::new(&["status", "meaning"]);
    for (status, response) in mapping(&shared["statuses"])? {
        table.add_row(&[text(status)?, text(&response["description"])?]);
    }
    Ok(table.finish())
}

fn mapping(value: &Value) -> Result<&Mapping> {
    value
        .as_mapping()
        .with_context(|| format!("openapi.yaml has {value:?} where a map belongs"))
}

fn text(value: &Value) -> Result<&str> {
    value
        .as_str()
        .with_context(|| format!("openapi.yaml has {value:?} where a text belongs"))
}

//! `GET /openapi.json`: the interface as `OpenAPI` 3.1, for programs that test, draw or call it.
//!
//! `openapi.yaml` describes the interface. A test adds the schemas of the types below and writes `openapi.json`.

use axum::{http::header::CONTENT_TYPE, response::IntoResponse};

pub(crate) async fn get_document() -> impl IntoResponse {
    (
        [(CONTENT_TYPE, "application/json")],
        include_str!("../openapi.json"),
    )
}

#[cfg(all(test, feature = "schema"))]
pub(crate) mod tests {
    use std::{borrow::Cow, collections::BTreeSet, env, fs};

    use laggard_lab::export::ExportFormat;
    use laggard_preset::schema::schema;
    use schemars::{JsonSchema, Schema, SchemaGenerator, generate::SchemaSettings, json_schema};
    use serde_json::{Map, Value as Json};

    use crate::{
        cluster::ClusterSummary,
        phones::endpoints::{JoinRequest, OperationRequest, VoteRequest},
        problem::ProblemDetails,
        resource::PatchOperation,
        server::endpoints,
    };

    /// What a key may hold, as the schema of presets describes it.
    pub(crate) struct Value;

    impl JsonSchema for Value {
        fn inline_schema() -> bool {
            true
        }

        fn schema_name() -> Cow<'static, str> {
            "Value".into()
        }

        fn json_schema(_: &mut SchemaGenerator) -> Schema {
            json_schema!({"$ref": "#/$defs/Value"})
        }
    }

    #[test]
    fn the_shipped_document_is_that_of_the_server() {
        let document = document();
        let described: BTreeSet<String> = document["paths"]
            .as_object()
            .expect("paths")
            .keys()
            .cloned()
            .collect();
        assert_eq!(described, endpoints().map(|(path, _)| path).collect());
        let made = format!("{document:#}\n");
        if env::var_os("UPDATE_DOCS").is_some() {
            fs::write(concat!(env!("CARGO_MANIFEST_DIR"), "/openapi.json"), made)
                .expect("writable");
        } else {
            let shipped = include_str!("../openapi.json");
            assert!(
                made == shipped,
                "run UPDATE_DOCS=1 cargo test --lib shipped_document"
            );
        }
    }

    fn document() -> Json {
        let text = include_str!("../openapi.yaml");
        let mut source: serde_yaml::Value = serde_yaml::from_str(text).expect("YAML");
        source.apply_merge().expect("maps to merge");
        let mut document = serde_json::to_value(source).expect("JSON");
        document.as_object_mut().expect("a map").remove("x-shared");
        document["info"]["version"] = env!("CARGO_PKG_VERSION").into();
        let preset = schema();
        for (path, endpoint) in document["paths"].as_object_mut().expect("paths") {
            let body = endpoint.pointer_mut("/post/requestBody/content/application~1json/schema");
            if let Some(body) = body.filter(|body| body["$ref"] == "STEP") {
                *body = preset["$defs"]["StepConfig"]["properties"][&path[1..]].clone();
            }
        }
        let mut schemas = SchemaSettings::draft2020_12().into_generator();
        schemas.subschema_for::<(
            (
                ClusterSummary<'_>,
                ExportFormat,
                PatchOperation,
                ProblemDetails,
            ),
            (JoinRequest, OperationRequest, VoteRequest),
        )>();
        let mut known = preset["$defs"].as_object().expect("definitions").clone();
        known.extend(schemas.take_definitions(true));
        document["components"]["schemas"] = needed(&document, &known).into();
        let text = document
            .to_string()
            .replace("#/$defs/", "#/components/schemas/");
        serde_json::from_str(&text).expect("JSON")
    }

    /// The definitions that `from` refers to, and those that these refer to.
    fn needed(from: &Json, known: &Map<String, Json>) -> Map<String, Json> {
        let mut needed = Map::new();
        let mut unread = vec![from.to_string()];
        while let Some(text) = unread.pop() {
            for name in text
                .split("\"#/$defs/")
                .skip(1)
                .filter_map(|rest| rest.split('"').next())
            {
                if !needed.contains_key(name) {
                    let definition = known
                        .get(name)
                        .unwrap_or_else(|| panic!("nothing defines {name}"));
                    needed.insert(name.to_owned(), definition.clone());
                    unread.push(definition.to_string());
                }
            }
        }
        needed
    }
}

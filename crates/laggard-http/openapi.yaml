# The HTTP interface in OpenAPI 3.1. The parts under `x-shared` appear wherever an alias names them.
#
# After a change, run `cargo xtask schema` and `cargo xtask docs`. The first writes `openapi.json`,
# which the server embeds, and the second writes the tables of `docs/http-reference.md`.
openapi: 3.1.0
info:
  title: laggard
  summary: A simulated cluster that shows what eventual consistency means
  version: VERSION
  license: {name: MIT OR Apache-2.0, identifier: MIT OR Apache-2.0}

# A server that only this machine reaches needs no code.
security: [{}, {bearer: []}, {query: []}, {cookie: []}]
components:
  securitySchemes:
    bearer: {type: http, scheme: bearer}
    query: {type: apiKey, in: query, name: code}
    cookie: {type: apiKey, in: cookie, name: code}

x-shared:
  name: &name {type: string, minLength: 1, maxLength: 64}
  text: &text {schema: {type: string}}
  object: &object {schema: {type: object}}
  problem: &problem {application/problem+json: {schema: {$ref: '#/$defs/Problem'}}}

  statuses:
    '300': &300
      description: 'the replica holds conflicting versions, and the body lists all of them'
      content: {application/json: {schema: {type: array}}}
    '304': &304 {description: the replica holds the version given in `If-None-Match`}
    '400': &400 {description: 'the request is invalid or cannot be carried out, it does not have exactly one `Host` header, or a key or value is blank or contains an invisible character', content: *problem}
    '401': &401 {description: 'the request comes from another machine, and its access code is missing or wrong; `WWW-Authenticate` gives the scheme', content: *problem}
    '403': &403
      description: >-
        the request comes from a page of another site, or names an unknown host; or it has the code of the class, and only the
        teacher may do this; or it writes a key of a running script, or of another participant
      content: *problem
    '404': &404 {description: 'the key has never been written, or the replica has not received it yet', content: *problem}
    '405': {description: 'this address does not accept the method; `Allow` lists the methods that it accepts'}
    '408': &408 {description: the body did not arrive in time, content: *problem}
    '409': &409
      description: >-
        PATCH found conflicting versions; the condition of a write fails under `conflicts: winner`; the key holds another kind of value; an undo went back to before the request; no session
        has that secret; or a name looks like that of another participant
      content: *problem
    '412': &412
      description: >-
        the write has `If-None-Match: *` but the key has a value, or it has `If-Match: "w3"` but the key has a different version
      content: *problem
    '413': &413 {description: the body is larger than 4 KiB, content: *problem}
    '429': &429
      description: >-
        too many requests, wrong codes, clients or new keys came from one network address; `Retry-After` says how long to wait
      content: *problem
    '500': &500 {description: 'the disk failed while the write was being added to the journal (the write may have taken effect), or the program has a bug', content: *problem}
    '501': &501
      description: 'the write has a condition, but there is no leader to check it; only presets with a primary, with regions or with `conflicts: winner` take conditions'
      content: *problem
    '503': &503
      description: >-
        the request had no effect, because too few replicas are available, a replica is down, the clock is paused or a flood of messages has stopped the
        cluster. `Retry-After` says when to retry if that can help, and `Prefer: wait=60` waits for the clock
      content: *problem
    '504': &504 {description: 'the request timed out; the write may have taken effect, may do so later, or may never do so', content: *problem}
    '507': &507 {description: 'the run has reached its limit of keys or clients, the address has reached its limit of sessions, or the disk is too full for the journal to record the write', content: *problem}
  any: &any {'400': *400, '401': *401, '403': *403, '408': *408, '429': *429}
  read: &read {'300': *300, '304': *304, '404': *404, '409': *409, '503': *503, '504': *504, '507': *507}
  write: &write {'404': *404, '409': *409, '412': *412, '413': *413, '501': *501, '503': *503, '504': *504, '507': *507}

  done: &done {description: Done., content: {text/plain: *text}}
  json: &json {description: Done., content: {application/json: {}}}
  html: &html {description: Done., content: {text/html: {}}}
  events: &events {description: Done., content: {text/event-stream: {}}}
  headers: &headers
    laggard-replica: {description: 'the replica that answered; in a name, `%` and characters beyond ASCII are percent-encoded', <<: *text}
    laggard-client: {description: "the client's name in the cluster, encoded in the same way", <<: *text}
    laggard-version:
      description: 'the id of the write that was made or found; writes are numbered across all keys from `w0` (the screen numbers the versions of each key instead, from `v1`); `+` joins several that conflict'
      <<: *text
    etag: {description: 'the same ids and a hash of the value, in quotes', <<: *text}
    laggard-context: {description: 'the writes that led to this value; a write that sends this header back overwrites them', <<: *text}
    laggard-stale: {description: how many acknowledged writes the replica lacked; absent if it lacked none, <<: *text}
    laggard-stale-for: {description: how long the replica had been missing those writes, <<: *text}
    laggard-took: {description: how long the operation took in simulated time, <<: *text}
    laggard-session: {description: 'the secret of the session, if the request began or continued one', <<: *text}
  written: &written {<<: *done, headers: *headers}

  parameters:
    - &at {name: at, in: query, description: The replica that receives the request., <<: *text}
    - &client
      name: client
      in: query
      description: A client of the preset, or the name of a new one. The cookie `client` does the same.
      <<: *text
    - &level
      name: level
      in: query
      description: 'How many replicas must answer: `one`, `quorum`, `all` or a number.'
      <<: *text
    - &ttl
      name: ttl
      in: query
      description: 'Under Redis: the time after which the key expires, such as `30s`.'
      <<: *text
    - &session
      name: laggard-session
      in: header
      description: '`new` begins a session, in which you always read your own writes; send the secret of a session to continue it'
      <<: *text
    - &prefer
      name: prefer
      in: header
      description: '`wait=60` waits up to 60 seconds, even if the clock is paused (RFC 7240)'
      <<: *text
    - &if-none-match
      name: if-none-match
      in: header
      description: 'with GET, an ETag that you already have; with other methods, `*` to write only if the key has no value'
      <<: *text
    - &context
      name: laggard-context
      in: header
      description: 'the context from an earlier response; the write overwrites only the versions in that context'
      <<: *text
    - &if-match
      name: if-match
      in: header
      description: 'the ETag from an earlier response, or only its id, as in `"w3"`; the write succeeds only if the key still has that version'
      <<: *text
  reading: &reading [*at, *client, *level, *session, *prefer, *if-none-match]
  writing: &writing [*at, *client, *level, *session, *prefer, *if-none-match, *context, *if-match]
  putting: &putting [*at, *client, *level, *ttl, *session, *prefer, *if-none-match, *context, *if-match]
  patching: &patching [*at, *client, *level, *session, *prefer]
  merging: &merging [*at, *client, *level, *session, *prefer, *if-none-match, *if-match]

  # `STEP` becomes the schema of the preset's step with the name of the address.
  step: &step
    post:
      summary: 'Runs the script step of the same name. The body is what would follow the colon in a preset.'
      requestBody: {required: true, content: {application/json: {schema: {$ref: STEP}}}}
      responses: {<<: *any, '200': *done, '413': *413, '503': *503}

paths:
  /users/{id}/profile:
    parameters: [{name: id, in: path, required: true, schema: *name}]
    get:
      summary: Reads a value.
      parameters: *reading
      responses: {<<: [*any, *read], '200': {description: Done., content: {application/json: *object}, headers: *headers}}
    put:
      summary: Writes a value.
      parameters: *putting
      requestBody: {required: true, content: {application/json: *object}}
      responses: {<<: [*any, *write], '200': *written}
    delete: &delete
      summary: Deletes a value.
      parameters: *writing
      responses: {<<: [*any, *write], '200': *written}
    patch:
      summary: Merges a JSON object into the value at the contacted replica (RFC 7396).
      parameters: *merging
      requestBody: {required: true, content: {application/json: *object}}
      responses: {<<: [*any, *write], '200': *written}
  /kv/{key}:
    parameters: [{name: key, in: path, required: true, schema: *name}]
    get:
      summary: Reads a value.
      parameters: *reading
      responses:
        <<: [*any, *read]
        '200':
          description: Done.
          content: {text/plain: *text, application/json: {schema: {type: [integer, array]}}}
          headers: *headers
    put:
      summary: Writes a value.
      parameters: *putting
      requestBody: {required: true, content: {text/plain: {schema: {type: string, minLength: 1}}}}
      responses: {<<: [*any, *write], '200': *written}
    delete: *delete
    patch:
      summary: Updates a counter or a set in place.
      parameters: *patching
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/$defs/PatchOperation'}}}}
      responses: {<<: [*any, *write], '200': *written}

  /partition: *step
  /isolate: *step
  /heal: *step
  /drop_request: *step
  /drop_answer: *step
  /message: *step
  /cache: *step
  /skew: *step
  /repair: *step
  /promote: *step
  /admin: *step
  /set: *step
  /leave: *step
  /crash: *step
  /stop: *step
  /restart: *step
  /destroy: *step
  /freeze: *step
  /thaw: *step
  /add_replica: *step
  /remove_replica: *step
  /replace_replica: *step
  /cleanup: *step

  /wait:
    post:
      summary: 'Lets time pass (`-d 5s`), for `laggard serve --when-asked`.'
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/$defs/Duration'}}}}
      responses: {<<: *any, '200': *done, '409': *409, '413': *413}
  /state:
    get:
      summary: 'What every replica holds, which ones are up, which reach each other, and the faults of the network.'
      responses:
        <<: *any
        '200': {description: Done., content: {application/json: {schema: {$ref: '#/$defs/ClusterSummary'}}}}
  /history:
    get:
      summary: >-
        Every operation and fault so far: `?format=json`, `csv`, `edn` (Jepsen, `laggard judge`) or `shiviz`; `?key=NAME`.
      parameters:
        - {name: format, in: query, description: The format., schema: {$ref: '#/$defs/ExportFormat'}}
        - {name: key, in: query, description: Only the operations on this key., <<: *text}
      responses:
        <<: *any
        '200': {description: Done., content: {application/json: {}, text/csv: {}, application/edn: {}, text/plain: {}}}
        '404': *404
        '409': *409
        '500': *500
  /events:
    get:
      summary: The entries of the log, as they are added (server-sent events).
      responses: {<<: *any, '200': *events}
  /metrics:
    get:
      summary: 'Prometheus metrics for reads, stale reads, messages and more.'
      responses: {<<: *any, '200': {description: Done., content: {text/plain: {}}}}

  /:
    get:
      summary: The page for phones.
      responses: {<<: *any, '200': *html}
  /notes:
    get:
      summary: 'The speaker''s notes for a phone: what comes next, and the right answers.'
      responses: {<<: *any, '200': *html}
  /join:
    post:
      summary: Adds a participant by name. The cookie in the answer identifies the phone.
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/$defs/JoinRequest'}}}}
      responses: {<<: *any, '200': *json, '409': *409, '413': *413, '507': *507}
    delete:
      summary: Removes the participant with that cookie. The name becomes available again.
      responses: {<<: *any, '200': *done}
  /class:
    get:
      summary: Everything that a phone shows, whenever it changes (server-sent events). An event named `alive` follows three seconds of silence.
      responses: {<<: *any, '200': *events}
    post:
      summary: Reads or writes the key on the screen, or the participant's own key.
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/$defs/OperationRequest'}}}}
      responses: {<<: [*any, *write], '200': *json}
  /vote:
    post:
      summary: Votes on the question on the screen.
      requestBody: {required: true, content: {application/json: {schema: {$ref: '#/$defs/VoteRequest'}}}}
      responses: {<<: *any, '200': *json, '409': *409, '413': *413, '507': *507}

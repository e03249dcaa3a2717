//! Java, and Cassandra's own files.

use std::{
    env, fs,
    io::{self, Write as _},
    path::{Path, PathBuf},
    process::Command,
};

pub(super) const VERSION: &str = "5.0.9";
/// The environment variable with the folder of the files.
const JARS: &str = "CASSANDRA_JARS";

/// Modules that Java 17 closes and Cassandra needs, as in its `jvm17-server.options`: `exports` opens the
/// public parts of a package to a module, `opens` all of it.
const EXPORTS: &[(&str, &str)] = &[
    (
        "java.base",
        "jdk.internal.misc jdk.internal.ref sun.nio.ch java.lang.ref jdk.internal.util",
    ),
    ("java.management.rmi", "com.sun.jmx.remote.internal.rmi"),
    ("java.rmi", "sun.rmi.registry sun.rmi.server"),
    ("java.sql", "java.sql"),
    ("jdk.unsupported", "sun.misc"),
];
const OPENS: &[(&str, &str)] = &[
    (
        "java.base",
        "java.lang.module jdk.internal.loader jdk.internal.ref jdk.internal.reflect",
    ),
    (
        "java.base",
        "jdk.internal.math jdk.internal.module jdk.internal.util.jar sun.nio.ch java.io java.nio",
    ),
    (
        "java.base",
        "java.util java.util.concurrent java.util.concurrent.atomic java.lang java.math",
    ),
    ("java.base", "java.lang.reflect"),
    ("jdk.management", "com.sun.management.internal"),
];
/// Little memory and a quick start. Without the size of a row, a node measures it for ten seconds and more.
const OPTIONS: &str = "-Xms192m -Xmx192m -Xss512k -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
    -Djdk.attach.allowAttachSelf=true -Dio.netty.tryReflectionSetAccessible=true -Djava.net.preferIPv4Stack=true \
    -Dcassandra-foreground=yes -Dcassandra.ring_delay_ms=100 -Dcassandra.skip_wait_for_gossip_to_settle=0 \
    -Dcassandra.memtable.row_overhead_size=180 -Dcassandra.enable_nodelocal_queries=true";
const LOG: &str = r#"<configuration><appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder>
<pattern>%level %msg %ex{short}%n</pattern></encoder></appender>
<root level="WARN"><appender-ref ref="out"/></root></configuration>"#;

#[derive(Debug)]
pub(super) struct JavaLauncher {
    jars: PathBuf,
}

impl JavaLauncher {
    /// Finds the files, or downloads them once.
    pub(super) fn find() -> Result<Self, String> {
        let told = Command::new("java").arg("-version").output();
        let told = told
            .map(|it| String::from_utf8_lossy(&it.stderr).into_owned())
            .unwrap_or_default();
        if !told.contains(" version \"17.") {
            return Err(
                "no Java 17 here: on Debian and Ubuntu, apt-get install openjdk-17-jre-headless"
                    .into(),
            );
        }
        let cache =
            || Some(env::home_dir()?.join(format!(".cache/laggard-real/cassandra-{VERSION}")));
        let jars = env::var_os(JARS)
            .map(PathBuf::from)
            .or_else(cache)
            .ok_or("no home folder")?;
        if jars.join(format!("cassandra-all-{VERSION}.jar")).exists() {
            return Ok(Self { jars });
        }
        download(&jars)?;
        Ok(Self { jars })
    }

    /// A node with its settings in `folder`. It takes orders from this machine at `port`.
    pub(super) fn node(&self, folder: &Path, port: u16) -> Command {
        let mut program = self.java_command(folder);
        program.args(OPTIONS.split_whitespace());
        let folder = folder.display();
        program.arg(format!("-Dcassandra.config=file://{folder}/cassandra.yaml"));
        program.arg(format!("-Dcassandra.storagedir={folder}"));
        program.arg(format!(
            "-Dcassandra-rackdc.properties=file://{folder}/cassandra-rackdc.properties"
        ));
        program.arg(format!("-Dcassandra.jmx.local.port={port}"));
        program.arg("org.apache.cassandra.service.CassandraDaemon");
        program
    }

    /// `nodetool` for the node that takes orders at `port`.
    pub(super) fn nodetool(&self, folder: &Path, port: u16) -> Command {
        let mut program = self.java_command(folder);
        program.args([
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "org.apache.cassandra.tools.NodeTool",
        ]);
        program.args(["-p", &port.to_string()]);
        program
    }

    fn java_command(&self, folder: &Path) -> Command {
        let log = folder.join("logback.xml");
        // Without this file Cassandra logs everything.
        drop(fs::write(&log, LOG));
        let mut program = Command::new("java");
        program
            .env("MALLOC_ARENA_MAX", "1")
            .arg("-cp")
            .arg(self.jars.join("*"));
        // Else Cassandra leaves files in the user's home folder.
        program.arg(format!("-Duser.home={}", folder.display()));
        program.arg(format!(
            "-Dlogback.configurationFile=file://{}",
            log.display()
        ));
        for (word, modules) in [("exports", EXPORTS), ("opens", OPENS)] {
            for (module, names) in modules {
                let door = |name| format!("--add-{word}={module}/{name}=ALL-UNNAMED");
                program.args(names.split_whitespace().map(door));
            }
        }
        program
    }
}

fn download(jars: &Path) -> Result<(), String> {
    drop(writeln!(
        io::stderr(),
        "Maven fetches Cassandra {VERSION} to {}",
        jars.display()
    ));
    let dependency = format!(
        "<groupId>org.apache.cassandra</groupId><artifactId>cassandra-all</artifactId><version>{VERSION}</version>"
    );
    let pom = format!(
        "<project><modelVersion>4.0.0</modelVersion><groupId>lab</groupId><artifactId>lab</artifactId>\
         <version>1</version><dependencies><dependency>{dependency}</dependency></dependencies></project>"
    );
    // A rename, so that an interruption leaves no half of it.
    let part = jars.with_extension("part");
    let wrote = fs::create_dir_all(&part).and_then(|()| fs::write(part.join("pom.xml"), pom));
    wrote.map_err(|error| format!("{}: {error}", part.display()))?;
    let mut maven = Command::new("mvn");
    maven
        .args([
            "-q",
            "-B",
            "dependency:copy-dependencies",
            "-DoutputDirectory=.",
        ])
        .current_dir(&part);
    let output = maven.output().map_err(|_| {
        format!("no Maven here to fetch Cassandra with: apt-get install maven, or name a folder that has it in {JARS}")
    })?;
    if !output.status.success() {
        return Err(format!(
            "Maven failed:\n{}",
            String::from_utf8_lossy(&output.stdout)
        ));
    }
    fs::rename(&part, jars).map_err(|error| format!("{}: {error}", jars.display()))
}

//! Finds or downloads Cassandra's JAR files, and builds the Java commands that run them.

use std::{
    env, fs,
    io::{self, Write as _},
    path::{Path, PathBuf},
    process::Command,
};

use crate::error::InstallError;

pub(super) const VERSION: &str = "5.0.9";
/// The environment variable that names a folder with the JAR files.
const JARS: &str = "CASSANDRA_JARS";

/// The packages that Java 17 hides and Cassandra needs, by module, as in its
/// `jvm17-server.options`. These are passed to `--add-exports`.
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
/// The packages that Cassandra accesses by reflection. These are passed to `--add-opens`.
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
/// Options for low memory use and a fast start. Without `row_overhead_size`, a node spends ten
/// seconds or more measuring that size.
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
    /// Checks for Java 17 and finds the JAR files. It downloads them if they are not cached yet.
    pub(super) fn find() -> Result<Self, InstallError> {
        let output = Command::new("java").arg("-version").output();
        let output = output.map_err(|_| InstallError::NoJava)?;
        if !String::from_utf8_lossy(&output.stderr).contains(" version \"17.") {
            return Err(InstallError::NoJava);
        }

        let jars = if let Some(folder) = env::var_os(JARS) {
            PathBuf::from(folder)
        } else {
            let home = env::home_dir().ok_or(InstallError::NoHomeFolder)?;
            home.join(format!(".cache/laggard-real/cassandra-{VERSION}"))
        };
        if !jars.join(format!("cassandra-all-{VERSION}.jar")).exists() {
            download(&jars)?;
        }
        Ok(Self { jars })
    }

    /// Returns the command that runs a node with its settings in `folder` and JMX on `port`.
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

    /// Returns the `nodetool` command for the node that has JMX on `port`.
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
        // Otherwise Cassandra would leave files in the user's home folder.
        program.arg(format!("-Duser.home={}", folder.display()));
        program.arg(format!(
            "-Dlogback.configurationFile=file://{}",
            log.display()
        ));
        for (word, modules) in [("exports", EXPORTS), ("opens", OPENS)] {
            for (module, names) in modules {
                let option = |name| format!("--add-{word}={module}/{name}=ALL-UNNAMED");
                program.args(names.split_whitespace().map(option));
            }
        }
        program
    }
}

fn download(jars: &Path) -> Result<(), InstallError> {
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

    // Download to another folder first, so that an interruption leaves no incomplete cache.
    let part = jars.with_extension("part");
    fs::create_dir_all(&part)
        .and_then(|()| fs::write(part.join("pom.xml"), pom))
        .map_err(|error| InstallError::Cache {
            path: part.clone(),
            error,
        })?;

    let mut maven = Command::new("mvn");
    maven
        .args([
            "-q",
            "-B",
            "dependency:copy-dependencies",
            "-DoutputDirectory=.",
        ])
        .current_dir(&part);
    let output = maven
        .output()
        .map_err(|_| InstallError::NoMaven { variable: JARS })?;
    if !output.status.success() {
        let log = String::from_utf8_lossy(&output.stdout).into_owned();
        return Err(InstallError::MavenFailed { log });
    }
    fs::rename(&part, jars).map_err(|error| InstallError::Cache {
        path: jars.to_owned(),
        error,
    })
}

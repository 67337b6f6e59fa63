//! Runs Parley under `cargo test`. The program is `$PARLEY`, or else `parley` on the path. `source` is your own, which an
//! integration test gets from `env!("CARGO_BIN_EXE_NAME")`. Traces go to a folder under `out/`.

use std::process::Command;

/// The exit status and the output of a command, such as `["attack", "experiment.json", "--budget", "200"]`.
#[track_caller]
pub fn run(source: &str, words: &[&str]) -> (i32, String) {
    let out = format!("out/{}", std::thread::current().name().unwrap_or("test").replace("::", "/"));
    let mut command = Command::new(std::env::var_os("PARLEY").unwrap_or_else(|| "parley".into()));
    let done = command.args(words).args(["--source", source, "--out", &out]).output();
    let done = done.expect("put parley on the path, or name it in PARLEY");
    (done.status.code().unwrap_or(-1), String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).into())
}

/// Panics unless every property holds, and so also if one is unknown.
#[track_caller]
pub fn holds(source: &str, words: &[&str]) {
    let (status, output) = run(source, words);
    assert!(status == 0, "parley exited with {status}:\n{output}");
}

/// Panics unless that property is violated.
#[track_caller]
pub fn violates(source: &str, property: &str, words: &[&str]) {
    let (status, output) = run(source, words);
    let is_violated = output.lines().any(|line| line.split_whitespace().take(2).eq([property, "violated"]));
    assert!(status == 1 && is_violated, "expected a violation of {property}; parley exited with {status}:\n{output}");
}

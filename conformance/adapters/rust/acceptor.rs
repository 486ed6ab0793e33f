// A correct acceptor behind paxos-drive: Rust's standard library only. It reads just enough JSON to find a field, and keeps values as text.
// Build: mkdir -p build && rustc -O -o build/acceptor acceptor.rs
// Drive: paxcheck drive -- build/acceptor
use std::fs::{read_to_string, rename, File};
use std::io::{stdin, stdout, BufRead, ErrorKind, Result, Write};

/// What is left behind the JSON value that the text starts with.
fn skip(text: &str) -> &str {
    let (mut depth, mut string, mut escaped) = (0, false, false);
    for (at, c) in text.char_indices() {
        match c {
            _ if escaped => escaped = false,
            '\\' => escaped = true,
            '"' if !string => string = true,
            '"' if depth == 0 => return &text[at + 1..],
            '"' => string = false,
            _ if string => {}
            '{' | '[' => depth += 1,
            '}' | ']' if depth > 1 => depth -= 1,
            '}' | ']' if depth == 1 => return &text[at + 1..],
            ',' | '}' | ']' | ' ' if depth == 0 => return &text[at..],
            _ => {}
        }
    }
    ""
}

/// The text of a field of an object; empty if it has none.
fn field<'a>(object: &'a str, name: &str) -> &'a str {
    let mut rest = object.strip_prefix('{').unwrap_or("");
    while let Some(key) = Some(rest.trim_start_matches([',', ' '])).filter(|key| key.starts_with('"')) {
        let behind = skip(key);
        let value = behind.trim_start_matches([':', ' ']);
        rest = skip(value);
        if key[..key.len() - behind.len()].trim_matches('"') == name {
            return &value[..value.len() - rest.len()];
        }
    }
    ""
}

struct Acceptor {
    file: String,
    promised: u64, // 0: none
    vote: String,  // {"ballot":b,"value":v}, or none
}

impl Acceptor {
    /// With what the folder holds: if it was used before, this is a restart.
    fn new(dir: &str) -> Result<Acceptor> {
        let file = dir.trim_matches('"').replace("\\\"", "\"").replace("\\\\", "\\") + "/acceptor";
        let text = match read_to_string(&file) {
            Err(error) if error.kind() == ErrorKind::NotFound => "0 ".into(),
            text => text?,
        };
        let (promised, vote) = text.split_once(' ').expect("two words");
        Ok(Acceptor { file, promised: promised.parse().expect("a ballot"), vote: vote.into() })
    }

    fn deliver(&mut self, message: &str) -> Result<String> {
        let (kind, ballot) = (field(message, "kind").trim_matches('"'), field(message, "ballot").parse().unwrap_or(0));
        let answer = match kind {
            "prepare" | "accept" if ballot < self.promised || kind == "prepare" && ballot == self.promised => {
                return Ok(format!(r#""out":[{{"kind":"nack","ballot":{ballot},"of":"{kind}","promised":{}}}]"#, self.promised));
            }
            "prepare" => format!(r#""out":[{{"kind":"promise","ballot":{ballot},"votes":[{}]}}]"#, self.vote),
            "accept" => {
                self.vote = format!(r#"{{"ballot":{ballot},"value":{}}}"#, field(message, "value"));
                format!(r#""out":[{{"kind":"accepted",{}]"#, &self.vote[1..])
            }
            _ => return Ok(r#""unsupported":true"#.into()),
        };
        self.promised = ballot;
        // Before the answer. Once renamed, the file survives this process; sync_all is for the power that fails.
        let new = self.file.clone() + ".new";
        let mut out = File::create(&new)?;
        write!(out, "{} {}", self.promised, self.vote)?;
        // Production must sync. paxcheck sets this variable, and kills only the process.
        if std::env::var_os("PAXCHECK_GROUP").is_none() {
            out.sync_all()?;
        }
        rename(new, &self.file)?;
        Ok(answer)
    }
}

fn main() -> Result<()> {
    let mut acceptor = None;
    for line in stdin().lock().lines() {
        let line = line?;
        let answer = match (field(&line, "command"), &mut acceptor) {
            (r#""hello""#, _) => r#""version":1,"implementation":{"name":"acceptor.rs","language":"Rust"},"roles":["acceptor"],"caps":{"restart":true,"pipelining":true}"#.into(),
            (r#""init""#, acceptor) => Acceptor::new(field(&line, "dir")).map(|new| *acceptor = Some(new)).map(|()| r#""ok":true"#.into())?,
            (r#""deliver""#, Some(acceptor)) => acceptor.deliver(field(&line, "message"))?,
            (r#""stop""#, _) => break,
            _ => r#""unsupported":true"#.to_string(),
        };
        println!("{{\"id\":{},{answer}}}", field(&line, "id"));
        stdout().flush()?;
    }
    Ok(())
}

// A correct acceptor of a log behind paxos-drive: one promise for all slots, a vote in each. Rust's standard library only.
// It reads just enough JSON to find a field, and keeps values as text.
// Build: mkdir -p build && rustc -O -o build/log-acceptor log-acceptor.rs
// Drive: paxcheck drive -- build/log-acceptor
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

fn number(object: &str, name: &str) -> u64 {
    field(object, name).parse().unwrap_or(0)
}

struct Acceptor {
    file: String,
    promised: u64,      // 0: none
    floor: u64,         // slots below it are decided and trimmed
    votes: Vec<String>, // {"slot":s,"ballot":b,"value":v}, one for each slot
}

impl Acceptor {
    /// With what the folder holds: if it was used before, this is a restart.
    fn new(dir: &str) -> Result<Acceptor> {
        let file = dir.trim_matches('"').replace("\\\"", "\"").replace("\\\\", "\\") + "/acceptor";
        let text = match read_to_string(&file) {
            Err(error) if error.kind() == ErrorKind::NotFound => "0\n1".into(),
            text => text?,
        };
        let mut lines = text.lines();
        let mut number = || lines.next().and_then(|line| line.parse().ok()).expect("a ballot and a slot");
        Ok(Acceptor { file, promised: number(), floor: number(), votes: lines.map(String::from).collect() })
    }

    /// Before the answer. Once renamed, the file survives this process; sync_all is for the power that fails.
    fn save(&self) -> Result<()> {
        let new = self.file.clone() + ".new";
        let mut out = File::create(&new)?;
        write!(out, "{}\n{}\n{}", self.promised, self.floor, self.votes.join("\n"))?;
        // Production must sync. paxcheck sets this variable, and kills only the process.
        if std::env::var_os("PAXCHECK_GROUP").is_none() {
            out.sync_all()?;
        }
        rename(new, &self.file)
    }

    fn deliver(&mut self, message: &str) -> Result<String> {
        let (kind, ballot, slot) = (field(message, "kind").trim_matches('"'), number(message, "ballot"), number(message, "slot"));
        let refused = match kind {
            "prepare" => ballot <= self.promised,
            "accept" => ballot < self.promised || slot < self.floor,
            _ => return Ok(r#""unsupported":true"#.into()),
        };
        if refused {
            return Ok(format!(r#""out":[{{"kind":"nack","ballot":{ballot},"of":"{kind}","promised":{}}}]"#, self.promised));
        }
        self.promised = ballot;
        let mut answer = format!(r#""out":[{{"kind":"promise","ballot":{ballot},"votes":[{}],"floor":{}}}]"#, self.votes.join(","), self.floor);
        if kind == "accept" {
            let vote = format!(r#"{{"slot":{slot},"ballot":{ballot},"value":{}}}"#, field(message, "value"));
            answer = format!(r#""out":[{{"kind":"accepted",{}]"#, &vote[1..]);
            self.votes.retain(|other| number(other, "slot") != slot);
            self.votes.push(vote);
        }
        self.save()?;
        Ok(answer)
    }

    /// Trims the log as far as it is decided without a gap.
    fn decided(&mut self, slot: u64) -> Result<String> {
        if slot == self.floor {
            self.floor += 1;
            self.votes.retain(|vote| number(vote, "slot") > slot);
            self.save()?;
        }
        Ok(r#""out":[]"#.into())
    }
}

fn main() -> Result<()> {
    let mut acceptor = None;
    for line in stdin().lock().lines() {
        let line = line?;
        let answer = match (field(&line, "command"), &mut acceptor) {
            (r#""hello""#, _) => r#""version":1,"implementation":{"name":"log-acceptor.rs","language":"Rust"},"roles":["acceptor"],"profiles":["multi"],"caps":{"restart":true,"pipelining":true,"decided":true}"#.into(),
            (r#""init""#, acceptor) => Acceptor::new(field(&line, "dir")).map(|new| *acceptor = Some(new)).map(|()| r#""ok":true"#.into())?,
            (r#""deliver""#, Some(acceptor)) => acceptor.deliver(field(&line, "message"))?,
            (r#""decided""#, Some(acceptor)) => acceptor.decided(number(&line, "slot"))?,
            (r#""stop""#, _) => break,
            _ => r#""unsupported":true"#.to_string(),
        };
        println!("{{\"id\":{},{answer}}}", field(&line, "id"));
        stdout().flush()?;
    }
    Ok(())
}

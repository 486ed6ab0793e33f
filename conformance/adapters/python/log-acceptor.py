"""A correct acceptor of a log behind paxos-drive: one promise for all slots, a vote in each. Python 3, standard library only.
Try: paxcheck drive -- python3 log-acceptor.py"""
import json, os, sys

def save():  # before the answer; once renamed, the file survives this process; fsync is for the power that fails
    with open(path + ".new", "w") as file:
        json.dump([promised, votes, floor], file)
        file.flush()
        # Production must sync. paxcheck sets this variable, and kills only the process.
        if "PAXCHECK_GROUP" not in os.environ:
            os.fsync(file.fileno())
    os.replace(path + ".new", path)

for line in sys.stdin.buffer:  # json reads bytes as UTF-8, whatever the locale
    command = json.loads(line)
    name, answer = command["command"], {"id": command["id"]}
    if name == "hello":
        answer |= {"version": 1, "implementation": {"name": "log-acceptor.py", "language": "Python"}, "roles": ["acceptor"], "profiles": ["multi"]}
        answer["caps"] = {"restart": True, "crash": True, "pipelining": True, "decided": True}
    elif name == "init":  # a folder used before: this is a restart
        path = os.path.join(command["dir"], "acceptor.json")
        promised, votes, floor = json.load(open(path)) if os.path.exists(path) else (0, [], 1)  # slots below the floor are decided and trimmed
        answer["ok"] = True
    elif name == "deliver":
        message = command["message"]
        kind, ballot, slot = message["kind"], message.get("ballot", 0), message.get("slot", 0)
        if kind == "prepare" and ballot > promised:
            answer["out"] = [{"kind": "promise", "ballot": ballot, "votes": votes, "floor": floor}]
            promised = ballot
        elif kind == "accept" and ballot >= promised and slot >= floor:
            vote = {"slot": slot, "ballot": ballot, "value": message["value"]}
            promised, votes = ballot, [other for other in votes if other["slot"] != slot] + [vote]
            answer["out"] = [{"kind": "accepted", **vote}]
        elif kind in ("prepare", "accept"):
            answer["out"] = [{"kind": "nack", "ballot": ballot, "of": kind, "promised": promised}]
        else:
            answer["unsupported"] = True
        save()
    elif name == "decided":
        if command["slot"] == floor:  # trims the log as far as it is decided without a gap
            floor, votes = floor + 1, [vote for vote in votes if vote["slot"] > floor]
            save()
        answer["out"] = []
    elif name in ("crash", "stop"):  # crash: all that is not in the file is forgotten at the next init
        answer["ok"] = True
    else:
        answer["unsupported"] = True
    print(json.dumps(answer), flush=True)

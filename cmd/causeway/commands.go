package main

// rootCommand returns the tree of all commands. Dispatch, --help, shell completion and docs/reference/cli.md are made
// from it. A command declares its flags in its run function.
func rootCommand() command {
	return command{
		path:     "causeway",
		summary:  "Keep the conversations of AI agents at edge nodes, and sync them with core nodes",
		examples: []string{"causeway dev", "causeway session create visit-17", "causeway status"},
		groups: []commandGroup{
			nodeCommands(), conversationCommands(), operatorCommands(), erasureCommands(), testingCommands(), otherCommands(),
		},
	}
}

// nodeFlagGroups groups the configuration keys of edges and core nodes.
func nodeFlagGroups() []flagGroup {
	return []flagGroup{
		{"Node", "name node cluster-name site data log"},
		{"APIs", "api monitor allow-origins hosts redis."},
		{"Link to the core", "core bandwidth compress link-timeout"},
		{"Core cluster", "nats websocket cluster nodes peers partitions stream-bytes stream-age pack-frames"},
		{"Discovery", "gossip join gossip-key advertise neighbours"},
		{"Spaces and sessions", "spaces guest-idle durability core-timeout session-ttl settings model-settings"},
		{"Storage", "reserve history file-cache retention free-expired free-replaced erase-within search"},
		{"Security", "tls. tokens. store-key root-key audit accounts insecure"},
		{"Vault", "vault."},
		{"Rate limits", `limits.node-rate limits.node-burst limits.space-rate limits.space-burst
			limits.client-rate limits.client-burst limits.edge-rate limits.edge-bytes`},
		{"Resource limits", "limits."},
		{"Clock", "clock."},
	}
}

func nodeCommands() commandGroup {
	return commandGroup{"Run nodes", []command{{
		name: "dev", run: runDev, summary: "Run a whole cluster in one process, to try things out",
		details: `It listens on loopback and prints the addresses of its nodes.

			The tests of your application can start it and cut its links; see docs/develop/testing.md.`,
		examples: []string{"causeway dev", "causeway dev --cores 3 --edges 4 --secure", "causeway dev --base-port 0 --json --data test-1"},
		flagGroups: []flagGroup{
			{"Cluster", "cores edges regions secure redis"},
			{"Model", "model-url model model-key cloud-model-url cloud-model cloud-model-key"},
		},
	}, {
		name: "edge", run: runEdge, summary: "Run an edge node",
		details: `An edge stores the sessions of its site, and accepts writes even while the core is unreachable.

			The flags can also be set in a YAML file; see docs/reference/configuration.md. A SECRET is a reference
			such as file:PATH, credential:NAME or env:NAME.`,
		examples: []string{
			"causeway edge --name till-7 --data till-7 --spaces store-42",
			"causeway edge --config edge.yaml --check",
		},
		flagGroups: nodeFlagGroups(),
	}, {
		name: "core", run: runCore, summary: "Run a core node",
		details: `The core consists of 1, 3 or 5 such nodes. It stores what the edges write, and passes it on to other
			edges.

			The flags can also be set in a YAML file; see docs/reference/configuration.md. A SECRET is a reference
			such as file:PATH, credential:NAME or env:NAME.`,
		examples:   []string{"causeway core --name core-1 --data core-1", "causeway core --config core.yaml --check"},
		flagGroups: nodeFlagGroups(),
	}}}
}

func conversationCommands() commandGroup {
	return commandGroup{"Work with conversations", []command{{
		name: "session", groups: []commandGroup{sessionWriteCommands(), sessionReadCommands(), sessionSyncCommands()},
		summary:  "Create, read, search and change sessions",
		details:  "A session is one conversation with its messages, context and labels.",
		examples: []string{"causeway session create visit-17", "causeway session get visit-17"},
	}, {
		name: "import", args: "FILE...", run: runImport, summary: "Import conversations from files",
		details: `Importing a file again adds only what is new. The exit status is 1 if a conversation cannot be
			imported completely.

			A file has one conversation per line, as "causeway export" writes it; see
			docs/develop/import-export.md. The command also reads the exports of ChatGPT, Claude, Open WebUI and
			LibreChat, and messages of OpenAI (chat completions, fine-tuning, Agents), ShareGPT and LangChain. The
			JSON may span several lines or be an array, be compressed by gzip, and be in UTF-8, or in UTF-16
			with a byte order mark.`,
		examples: []string{"causeway import --space shop day.jsonl", "causeway import --label user=ann conversations.json"},
	}, {
		name: "export", run: runExport, summary: "Export the conversations of a space or a person, as JSON lines or CSV",
		details: `With --out, attachments go into the directory FILE.files, and those of an earlier export are removed
			from it. The exit status is 1 if a space, a session or a file is left out. Sites that are away and may
			hold more are named, and do not change the exit status.`,
		examples: []string{
			"causeway export --all-spaces --label user=ann --out ann.jsonl",
			"causeway export --all-spaces --from 2030-01-01 --until 2030-01-31 --format csv --out january.csv",
			"causeway export --space shop --format openai --label model.fallback=yes --out review.jsonl",
		},
		flagGroups: []flagGroup{{"Select conversations", "all-spaces label session from until"}},
	}, {
		name: "feed", args: "URL", run: runFeed, summary: "Send the changes of one space or all to a webhook, NATS or Kafka",
		details: `The command runs until you stop it, and resumes from its position at the next start.

			Give each receiver its own --name. Without --name, the command refuses another address than before.

			URL is https://HOST/PATH, nats://HOST:PORT/SUBJECT or kafka://HOST:PORT/TOPIC. A SECRET is a
			reference: file:PATH, credential:NAME or env:NAME.`,
		examples: []string{
			"causeway feed --name crm --signing-secret file:crm.secret https://crm.example/hook",
			"causeway feed --all-spaces --name lake --skip-checkpoints kafka://127.0.0.1:9092/shops",
		},
		flagGroups: []flagGroup{
			{"What to send", "space all-spaces name skip-checkpoints"},
			{"Webhooks", "signing-secret header secret-header"},
			{"TLS to the receiver", "tls-ca tls-cert tls-key"},
		},
	}, {
		name: "mcp", run: runMCP, summary: "Offer a node's conversations to an agent as MCP tools",
		details:  "The command speaks the Model Context Protocol on standard input and output.",
		examples: []string{"causeway mcp --token-file agent.token"},
	}, {
		name: "rollout", groups: []commandGroup{rolloutCommands()},
		summary:  "Release a prompt, price list or other file to the edges in steps",
		examples: []string{"causeway rollout start prompt prompt.txt", "causeway rollout status prompt"},
	}}}
}

func operatorCommands() commandGroup {
	return commandGroup{"Operate a cluster", []command{{
		name: "status", run: runStatus, summary: "Show the health and the sync state of a node",
		flagGroups: []flagGroup{{"Select edges, at a core node", "condition release model mode search"}},
		examples: []string{"causeway status", "causeway status --condition behind",
			"causeway status --config /etc/causeway/core.yaml --edge till-7", "causeway status --ready --node http://127.0.0.1:7001"},
	}, {
		name: "cluster", groups: []commandGroup{clusterSetupCommands(), clusterMemberCommands(), clusterRegionCommands(), clusterRecoveryCommands()},
		summary:  "Manage the nodes, regions and keys of a cluster",
		details:  "Run most of these commands on the machine of a core node, and name that node's directory with --data.",
		examples: []string{"causeway cluster found acme --data core-1", "causeway cluster invite till-7 --data core-1"},
	}, {
		name: "token", groups: []commandGroup{tokenCommands()},
		summary:  "Create, inspect and revoke the access tokens of clients",
		examples: []string{"causeway token create ann --scope write:shop --data core-1"},
	}, {
		name: "backup", args: "FILE", run: runBackup, summary: "Write a full or incremental backup of a running node",
		details: `With - as FILE, the backup goes to standard output and the summary to standard error.
			A backup does not contain the node's keys; save those with "causeway cluster keys".

			The exit status is 1 if the backup has gaps, or lacks writes that FILE has. A better backup is never
			destroyed: the new one then goes to FILE.incomplete, or the old one gets a number.`,
		examples: []string{"causeway backup sunday.backup.gz", "causeway backup monday.inc.gz --since sunday.backup.gz"},
	}, {
		name: "restore", args: "FILE [DIRECTORY]", run: runRestore,
		summary: "Check a backup, or restore it into a new data directory",
		details: `FILE is a full backup, or - for standard input; name its increments with --increment.
			Without DIRECTORY the files are only checked.`,
		examples: []string{
			"causeway restore sunday.backup.gz",
			"causeway restore sunday.backup.gz core-1 --increment '*.inc.gz' --keys core-1.keys",
		},
	}, {
		name: "verify", run: runVerify, summary: "Compare a node with the core, and repair the differences",
		examples: []string{"causeway verify --space shop --dry-run"},
	}}}
}

func erasureCommands() commandGroup {
	return commandGroup{"Erase data", []command{{
		name: "erase", args: "SESSION | --label KEY=VALUE", run: runErase,
		summary: "Permanently erase a session, or all sessions with a label",
		details: `With --label, give --space or --all-spaces. Without them, the command fails if another space may have the
			label. With --all-spaces, the exit status is 1 if a space is not covered, as at an edge.`,
		warning: `Erasure is final. It reaches every node, and only an earlier backup or export can bring the data back.
			Preview it with --dry-run.`,
		examples: []string{
			"causeway erase visit-17 --space shop",
			"causeway erase --label user=ann --all-spaces --dry-run",
		},
		flagGroups: []flagGroup{{"What to erase", "space label all-spaces"}, {"Safeguards", "dry-run max-sessions yes"}},
	}, {
		name: "erasures", args: "[ID]", run: runErasures, summary: "Show which nodes have finished an erasure",
		details: `The exit status is 1 while an erasure is unfinished. With --label, give --space or --all-spaces. Without
			them, the command fails if another space may have the label, or an erasure of it.`,
		examples: []string{"causeway erasures --label user=ann --all-spaces --data core-1"},
	}, {
		name: "unerase", args: "ID BACKUP", run: runUnerase,
		summary:  "Restore the sessions of a mistaken erasure from a backup",
		details:  `"causeway erasures" shows the ID. The backup must be older than the erasure.`,
		examples: []string{"causeway unerase core-1~k3x9a0qz.2 sunday.backup.gz --space shop --data core-1"},
	}, {
		name: "store", groups: []commandGroup{storeCommands()}, summary: "Remove erased data from a node's disk",
		examples: []string{"causeway store compact"},
	}}}
}

func testingCommands() commandGroup {
	return commandGroup{"Test and measure", []command{{
		name: "sim", groups: []commandGroup{simCommands()},
		summary:  "Test a cluster under faults, simulated or with real processes",
		examples: []string{"causeway sim list", "causeway sim run split-core"},
	}, {
		name: "load", run: runLoad, summary: "Measure the throughput and latency of running nodes",
		details:  "The command writes real sessions, so give it a test cluster or a space of its own.",
		examples: []string{"causeway load --rate 100,200 --for 10s --out load.html"},
	}, {
		name: "text", groups: []commandGroup{textCommands()},
		summary:  "Test the merging of shared texts, for developers of causeway",
		examples: []string{"causeway text replay history.json.gz"},
	}}}
}

func otherCommands() commandGroup {
	return commandGroup{"Other", []command{{
		name: "version", run: runVersion, summary: "Print the version of this program",
		examples: []string{"causeway version --json"},
	}, {
		name: "completion", args: "bash|zsh|fish", run: runCompletion,
		summary: "Print a script that completes commands and flags in a shell",
		details: "Put the matching example into your shell's startup file. In zsh it must come after compinit.",
		examples: []string{
			"source <(causeway completion bash)",
			"source <(causeway completion zsh)",
			"causeway completion fish | source",
		},
	}}}
}

func sessionWriteCommands() commandGroup {
	return commandGroup{"Write", []command{{
		name: "create", args: "[SESSION]", run: sessionCreate, summary: "Create a session",
		details:    "Without SESSION the node generates an id.",
		examples:   []string{"causeway session create visit-17 --label user=ann --ttl 30m"},
		flagGroups: []flagGroup{{"Session", "id label context order ttl"}},
	}, {
		name: "append", args: "SESSION [ROLE] [TEXT | -]", run: sessionAppend, summary: "Append a message to a session",
		details:    "A dash in place of TEXT reads standard input.",
		examples:   []string{`causeway session append visit-17 user "Is my parcel here?"`},
		flagGroups: []flagGroup{{"Message", "role content id name parent tool-call-id"}},
	}, {
		name: "patch", args: "SESSION JSON", run: sessionPatch,
		summary:  "Change a session's context with a JSON merge patch",
		details:  "A null value removes its key.",
		examples: []string{`causeway session patch visit-17 '{"shelf": 3}'`},
	}, {
		name: "transition", args: "SESSION active|paused|ended|reopened", run: sessionTransition,
		summary:  "Pause, resume, end or reopen a session",
		examples: []string{"causeway session transition visit-17 ended"},
	}, {
		name: "delete", args: "SESSION", run: sessionDelete, summary: "Permanently erase a session",
		warning: `Erasure is final. It reaches every node, and only an earlier backup or export can bring the data back.
			Preview it with --dry-run.`,
		examples: []string{"causeway session delete visit-17 --dry-run"},
	}}}
}

func sessionReadCommands() commandGroup {
	return commandGroup{"Read", []command{{
		name: "get", args: "SESSION", run: sessionGet, summary: "Show a session and its messages",
		examples: []string{"causeway session get visit-17 --space shop"},
	}, {
		name: "tail", args: "SESSION", run: sessionTail,
		summary:  "Show the last messages of a session, and optionally follow it",
		examples: []string{"causeway session tail visit-17 -n 5 --follow"},
	}, {
		name: "list", run: sessionList, summary: "List sessions, the most recently active first",
		examples: []string{"causeway session list --label user=ann --state active"},
	}, {
		name: "search", args: "WORD...", run: sessionSearch, summary: "Search the messages of a space",
		examples:   []string{"causeway session search --space shop --label user=ann kettle"},
		flagGroups: []flagGroup{{"Filters", "label session role from until"}},
	}}}
}

func sessionSyncCommands() commandGroup {
	return commandGroup{"Sync", []command{{
		name: "status", args: "SESSION", run: sessionStatus,
		summary:  "Show which writes of a session have not reached the core",
		examples: []string{"causeway session status visit-17"},
	}, {
		name: "explain", args: "SESSION", run: sessionExplain, summary: "Explain the order of a session's messages",
		examples: []string{"causeway session explain visit-17 --last 5"},
	}, {
		name: "prefetch", args: "SESSION", run: sessionPrefetch,
		summary:  "Fetch a session to a node before a client needs it there",
		examples: []string{"causeway session prefetch visit-17 --node http://127.0.0.1:7102"},
	}, {
		name: "release", args: "SESSION", run: sessionRelease,
		summary:  "Make writes visible that are waiting for a lost write",
		examples: []string{"causeway session release visit-17"},
	}}}
}

func rolloutCommands() commandGroup {
	return commandGroup{"Commands", []command{{
		name: "start", args: "ROLLOUT FILE", run: rolloutStart,
		summary:  "Release a file as a new version, first to a share of the edges",
		examples: []string{"causeway rollout start prompt prompt.txt --steps 10:10m,50:30m,100:30m"},
	}, {
		name: "apply", args: "FILE...", run: rolloutApply, summary: "Start the rollouts that YAML files describe",
		details:  "A version that is already the newest is not started again.",
		examples: []string{"causeway rollout apply prompt.yaml"},
	}, {
		name: "status", args: "[ROLLOUT]", run: rolloutStatus,
		summary:  "Show the progress of rollouts, and which version each edge uses",
		details:  "Above 20 edges, it counts the edges of each version, and lists only those in trouble.",
		examples: []string{"causeway rollout status prompt --wait 2h", "causeway rollout status settings.models --space fleet --using none"},
	}, {
		name: "back", args: "ROLLOUT REASON", run: rolloutBack, summary: "Roll back the newest version at all edges",
		examples: []string{`causeway rollout back prompt "customers complain"`},
	}, {
		name: "pause", args: "ROLLOUT", run: rolloutPause,
		summary:  "Hold the newest version at its current share of the edges",
		examples: []string{"causeway rollout pause prompt"},
	}, {
		name: "resume", args: "ROLLOUT", run: rolloutResume, summary: "Continue a paused rollout",
		examples: []string{"causeway rollout resume prompt"},
	}, {
		name: "get", args: "ROLLOUT", run: rolloutGet, summary: "Print the version that a node uses",
		examples: []string{"causeway rollout get prompt"},
	}}}
}

func clusterSetupCommands() commandGroup {
	return commandGroup{"Set up", []command{{
		name: "found", args: "CLUSTER", run: clusterFound,
		summary:  "Create a cluster's root certificate, so that only invited nodes can join",
		details:  "Run it once, for the first core node.",
		examples: []string{"causeway cluster found acme --name core-1 --data core-1"},
	}, {
		name: "invite", args: "NAME...", run: clusterInvite, summary: "Print an invitation with which a node can join",
		details: `Keep the invitation secret, and pass it to "causeway cluster join" on the new node.`,
		examples: []string{
			"causeway cluster invite till-7 --spaces store-42,prices:read --data core-1",
			"causeway cluster invite us-1 --core --region us --data core-1",
		},
	}, {
		name: "join", args: "INVITATION", run: clusterJoin, summary: "Join a cluster with an invitation",
		details:  "Run it on the new node. It stores the node's key and certificate in the data directory. An edge keeps the conversations that it has.",
		examples: []string{`causeway cluster join "$INVITATION" --data till-7`},
	}, {
		name: "approve", args: "NAME KEY", run: clusterApprove, summary: "Admit a node that is waiting for approval",
		details:  `"causeway cluster nodes" shows the key. Compare it with the key that the node printed when it joined.`,
		examples: []string{`causeway cluster approve till-7 "$KEY" --data core-1`},
	}, {
		name: "secure", run: clusterSecure, summary: "Refuse nodes without a certificate from now on",
		details:  "Use it in a cluster that began without certificates, after all nodes have joined.",
		warning:  "A node that has not joined can no longer sync.",
		examples: []string{"causeway cluster secure --data core-1"},
	}}}
}

func clusterMemberCommands() commandGroup {
	return commandGroup{"Manage nodes", []command{{
		name: "nodes", run: clusterNodes, summary: "List the nodes of the cluster",
		examples: []string{"causeway cluster nodes --unseen 90d --data core-1"},
	}, {
		name: "grant", args: "NAME SPACE[:read],...", run: clusterGrant, summary: "Give a node access to more spaces",
		examples: []string{"causeway cluster grant till-7 store-43,prices:read --data core-1"},
	}, {
		name: "withdraw", args: "NAME SPACE,...", run: clusterWithdraw, summary: "Take spaces from an edge after it has sent its writes",
		details: `The edge stops accepting writes to these spaces, sends what it has, and deletes its copy. An edge that is
			offline does so when it connects.`,
		examples: []string{"causeway cluster withdraw till-7 store-43 --data core-1"},
	}, {
		name: "handover", args: "SPACE", run: clusterHandOver, summary: "Change which node decides the claims and locks of a space",
		details: `A space belongs to the only edge that may write it by name. --to names the edge that keeps it among several.
			With neither --from nor --to, no edge keeps it.`,
		warning:  "With --from, a call that the absent edge has run may run again. Preview the effect with --dry-run.",
		examples: []string{"causeway cluster handover store-42 --to till-7 --data core-1"},
	}, {
		name: "retire", args: "NAME", run: clusterRetire, summary: "Revoke a node after it has sent all its writes",
		warning:  "The node stops accepting writes, and then leaves the cluster. Preview the effect with --dry-run.",
		examples: []string{"causeway cluster retire till-7 --data core-1"},
	}, {
		name: "revoke", args: "NAME", run: clusterRevoke, summary: "Revoke a node at once, such as a stolen edge",
		details: "Writes that the core already has are kept.",
		warning: `The node can no longer send its remaining writes, and --erase destroys them. For a node that you still
			trust, use "causeway cluster retire".`,
		examples: []string{"causeway cluster revoke till-7 --dry-run --data core-1", "causeway cluster revoke till-7 --key 3F7K-QD2M --erase --data core-1"},
	}, {
		name: "remove", args: "NAME", run: clusterRemove,
		summary:  "Remove a lost core node after its replacement has joined",
		warning:  "The removal is final. Never start the removed node again on its old data directory.",
		examples: []string{"causeway cluster remove core-3 --data core-1"},
	}}}
}

func clusterRegionCommands() commandGroup {
	return commandGroup{"Regions", []command{{
		name: "place", args: "SPACE|PREFIX* REGION,...", run: clusterPlace,
		summary: "Choose the regions that store a space",
		warning: "A region that you leave out loses its copy of the spaces. Preview the effect with --dry-run.",
		examples: []string{
			"causeway cluster place '*' eu,us --data eu-1",
			"causeway cluster place 'patients-*' eu --pin --dry-run --data eu-1",
		},
	}, {
		name: "regions", args: "[remove REGION]", run: clusterRegions,
		summary: "List the regions and their lag, or remove a lost region",
		warning: `Removing a region gives up its core nodes and the data that only they have. Preview the effect with
			--dry-run.`,
		examples: []string{
			"causeway cluster regions --data eu-1",
			"causeway cluster regions remove us --dry-run --data eu-1",
		},
	}}}
}

func clusterRecoveryCommands() commandGroup {
	return commandGroup{"Keys and recovery", []command{{
		name: "root", groups: []commandGroup{clusterRootCommands()},
		summary:  "Print the root certificate, or move the root key off the node",
		examples: []string{"causeway cluster root show --data core-1"},
	}, {
		name: "keys", args: "FILE", run: clusterKeys, summary: "Save a node's keys, which backups do not contain",
		details:  `"causeway restore --keys" reads the file. Keep it safe: anyone who has it can act as the node.`,
		examples: []string{"causeway cluster keys core-1.keys --data core-1"},
	}, {
		name: "recover", run: clusterRecover, summary: "Prepare a surviving core node to start a new core",
		details: "Stop the node first.",
		warning: `Use this only if the other core nodes will never run again, or at all of them to grow the core. The node
			keeps its store, but leaves the old core permanently.`,
		examples: []string{"causeway cluster recover --data core-1"},
	}, {
		name: "adopt", args: "ID", run: clusterAdopt, summary: "Give a rebuilt core the id of its old cluster",
		details:  "The status of a refused edge shows the id. Run the command at one core node. The core keeps the edges that it has.",
		warning:  `All stores with that id then exchange their conversations with this core. This cannot be undone.`,
		examples: []string{"causeway cluster adopt 5f0c9a1e7b3d42c688e1a0f4 --node http://127.0.0.1:7001"},
	}}}
}

func clusterRootCommands() commandGroup {
	return commandGroup{"Commands", []command{{
		name: "show", run: rootShow, summary: "Print the cluster's root certificate, for clients to trust",
		examples: []string{"causeway cluster root show --data core-1 > root.crt"},
	}, {
		name: "move", args: "FILE", run: rootMove, summary: "Move the root key from the data directory into a file",
		warning: `The key is deleted from the data directory. Keep the file safe: you need the key to add core nodes,
			change regions and place spaces. For those commands, set root_key to the file in the core node's
			configuration.`,
		examples: []string{"causeway cluster root move /mnt/safe/root.key --data core-1"},
	}}}
}

func tokenCommands() commandGroup {
	return commandGroup{"Commands", []command{{
		name: "create", args: "SUBJECT", run: tokenCreate,
		summary:  "Create a token for a person or a program, and print it",
		examples: []string{"causeway token create ann --scope write:shop --say user --for 12h --data core-1 > ann.token"},
	}, {
		name: "revoke", args: "[ID]", run: tokenRevoke, summary: "Revoke one token, or all tokens of a subject",
		warning:  "A revocation cannot be undone. The client needs a new token.",
		examples: []string{"causeway token revoke --subject ann --data core-1"},
	}, {
		name: "show", run: tokenShow, summary: "Show a token's subject and rights",
		examples: []string{"causeway token show --token-file ann.token"},
	}}}
}

func storeCommands() commandGroup {
	return commandGroup{"Commands", []command{{
		name: "compact", run: storeCompact,
		summary:  "Remove the bytes of erased sessions from a running node's disk now",
		details:  "A node also does this by itself, within the time set by its --erase-within.",
		examples: []string{"causeway store compact --node http://127.0.0.1:7101"},
	}}}
}

func simCommands() commandGroup {
	return commandGroup{"Commands", []command{{
		name: "run", args: "FILE|NAME", run: runSimRun, summary: "Run a scenario in simulated time",
		details:  "Give a scenario file, or the name of a built-in scenario.",
		examples: []string{"causeway sim run split-core --report run.html"},
	}, {
		name: "explore", run: runSimExplore, summary: "Simulate many clusters under random faults",
		details:  "A failure is reduced to a small scenario file that reproduces it.",
		examples: []string{"causeway sim explore --minutes 10 --regions 2"},
		flagGroups: []flagGroup{
			{"Cluster", "cores edges regions length backlog"},
			{"After a failure", "keep-going shrink save report"},
		},
	}, {
		name: "live", args: "FILE|NAME", run: runSimLive, summary: "Run a scenario with real processes on this machine",
		examples: []string{"causeway sim live split-core --speed 12"},
	}, {
		name: "list", args: "[NAME]", run: runSimList, summary: "List the built-in scenarios, or print one",
		examples: []string{"causeway sim list", "causeway sim list split-core > my.yaml"},
	}}}
}

func textCommands() commandGroup {
	return commandGroup{"Commands", []command{{
		name: "replay", args: "FILE.json[.gz]", run: runTextReplay,
		summary:  "Replay a recorded editing history, and check the resulting text",
		examples: []string{"causeway text replay history.json.gz"},
	}}}
}

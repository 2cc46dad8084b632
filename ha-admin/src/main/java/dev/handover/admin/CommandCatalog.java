package dev.handover.admin;

import static dev.handover.admin.CommandOption.all;
import static dev.handover.admin.CommandOption.flag;
import static dev.handover.admin.CommandOption.of;
import static dev.handover.admin.CommandOption.required;
import static dev.handover.admin.CommandOption.word;

import dev.handover.admin.internal.settings.SettingSources;
import java.util.List;

/** All commands with their options. */
final class CommandCatalog {
    static final String HELP = "--help";
    static final String JSON = "--json";
    static final String COMPLETION = "completion";

    /** Every command has them. */
    static final List<CommandOption> COMMON = List.of(
            flag(JSON, "prints exactly one JSON document on stdout, also for a failure"),
            flag(HELP, "prints this text"));

    private static final String DIRECTORY = "DIRECTORY";
    private static final String NAME = "NAME";
    private static final String NODE = "NODE";
    private static final String ADDRESSES = "ADDRESSES";

    private static final CommandOption STOPPED =
            word(DIRECTORY, "directory of one group on a stopped node; it contains 'log'");
    private static final CommandOption ANY_GROUP = of("--group", NAME, "only this group; default: all");
    private static final CommandOption GROUP = required("--group", NAME, "name of the group");
    private static final CommandOption BY = of("--by", NAME, "your name, for the records; default: the user");
    private static final CommandOption JOB =
            word("JOB", "as 'job list' shows it, or the name of its method or leadership if that is unique");
    private static final CommandOption GUARD =
            word(NAME, "a guard, a group of endpoints or a circuit breaker, as 'guard list' shows it");
    private static final CommandOption FOR =
            of("--for", "DURATION", "1 to 9999 with the unit s, m, h or d, such as 30m; default: until it is resumed");
    private static final CommandOption DIAL = of(
            "--dial",
            ADDRESSES,
            "HOST:PORT,... where the group's other nodes listened; refused if one of them still does");
    private static final CommandOption CONFIRMATION =
            of("--yes-i-lose-data", "GROUP", "the group's name, instead of being asked for it");

    private static final CommandOption NEW_STORE =
            required("--to", "voters|zookeeper|database", "where the nodes shall keep the configuration from now on");

    private static final CommandOption SITE_LOST = flag(
            SiteCommands.OTHER_SITE_WAS_LOST,
            "the other site is lost for good: epochs continue above its own, also for a group that this site follows");

    private static final CommandOption SETTINGS = of(
            SettingSources.OPTION,
            "FILE",
            "file with cluster options and credentials, in lines such as address=HOST:PORT; "
                    + "default: "
                    + SettingSources.VARIABLE + ", or ~/" + SettingSources.DEFAULT_FILE + ". See 'settings --help'");

    /** Where the configuration of groups is, through which the nodes are found, and how they are asked. */
    static final List<CommandOption> CLUSTER = List.of(
            of(
                    Locator.OPTION,
                    "HOST:PORT",
                    "peer port of any node with voters, or a list of them. The first node that answers names its "
                            + "voters. Give one of --address, --database, --voters and --zookeeper"),
            of(
                    Database.OPTION,
                    "URL",
                    "JDBC URL, if the database is the configuration store. Credentials are settings, and "
                            + "not part of the URL"),
            of(
                    "--voters",
                    "LIST",
                    "the voters, as in the settings of the nodes: a=HOST:PORT,b=HOST:PORT,c=HOST:PORT. "
                            + "Needed if no node runs"),
            of("--zookeeper", "SERVERS", "the servers of ZooKeeper, as 'HOST:PORT[,...][/CHROOT]'"),
            SETTINGS,
            of(
                    "--cluster",
                    NAME,
                    "name of the cluster in the database; default: the only one, except for a"
                            + " recovery. With --zookeeper,"
                            + " the znode below which everything is kept; default: handover"),
            of(
                    "--node-cluster",
                    NAME,
                    "with --voters or --zookeeper: the nodes' cluster name, from HaNode.Builder.cluster; "
                            + "default: 'default'"),
            of(
                    Database.DRIVER,
                    "FILE",
                    "jar of the JDBC driver for MySQL, MariaDB or H2; that of PostgreSQL is included"),
            of("--tls-certificate", "FILE", "if the nodes have certificates: one for the name ha-admin, in PEM"),
            of("--tls-key", "FILE", "the private key of that certificate"),
            of("--tls-trust", "FILE", "certificates of the authorities that have signed those of the nodes"),
            of("--tls-check", "node|host|shared", "what the certificates of the nodes name; default: node"),
            of("--zookeeper-trust", "FILE", "if ZooKeeper uses TLS: its authorities, as .p12, .jks or .pem"),
            of("--zookeeper-key", "FILE", "a key store with a certificate that ZooKeeper accepts"),
            of(
                    "--zookeeper-acl",
                    "ENTRY,...",
                    "access list of new znodes, such as sasl:orders:cdrwa; default: the one that the cluster has"));

    private static final List<CommandOption> ARCHIVE = List.of(
            of(
                    Archives.OPTION,
                    "STORE",
                    "file:/mnt/backup or s3://bucket/prefix, as in the setting of the nodes; or database, for the archive of"
                            + " disposable instances in --database; default: the one that the nodes"
                            + " have published. Needed while the configuration store"
                            + " is down"),
            of(Archives.KEYS, "FILE", "for an encrypted archive: one line NAME:KEY for each key"));

    private static final CommandOption SEARCH =
            of("--search", "TEXT", "only entries that contain this text, in a name, a key or a value");

    private static final List<CommandOption> SHARED = all(
            List.of(
                    of("--group", NAME, "group of the shared state; default: shared, or the only group"),
                    of("--node", NODE, "asks this node; a read then needs no leader, and may be behind")),
            CLUSTER);

    private static final List<CommandOption> PAGE = all(
            List.of(
                    of("--prefix", "TEXT", "only names or keys that begin with it"),
                    of("--after", NAME, "the last name or key of the previous page"),
                    of("--limit", "N", "largest number of items on the page; default: " + SharedCommands.USUAL_LIMIT)),
            SHARED);

    private static final String ESCAPES = "Control characters and binary parts are shown as escapes such as \\n and"
            + " \\xff, and names and keys are typed in the same way.";

    static final List<AdminCommand> ALL = List.of(
            new AdminCommand(
                    "status",
                    "shows the verdict, the release, jobs, guards, backup, timeline and groups",
                    "Of more than eight groups, the text shows those with problems. "
                            + "Each replica has a line with its role, indexes and fault, or the reason why its node"
                            + " does not answer. 'missing' lists the nodes that have started with a group and are "
                            + "not in sync, or have no current copy on a following site. The 'problems' of a group "
                            + "have lasted for a second: a leader that does not serve, an in-sync replica that "
                            + "does not answer, a replica that has stopped itself, too few in-sync replicas, a "
                            + "configuration store or second site that is behind, and wrong clocks. A voter that "
                            + "does not answer is a problem of the whole cluster. Problems give "
                            + "exit code 4, and so does a verdict of Critical or Down.",
                    all(List.of(ANY_GROUP), CLUSTER)),
            new AdminCommand(
                    "job list",
                    "shows the jobs with their last runs",
                    "Asks the configuration store only. Successes of a frequent job can be ten minutes old.",
                    CLUSTER),
            new AdminCommand(
                    "job run",
                    "runs a job once, now",
                    "The job's leader begins the run, after one that is under way. The command does not wait for it.",
                    all(List.of(JOB, BY), CLUSTER)),
            new AdminCommand(
                    "job pause",
                    "begins no further run of a job",
                    "The pause outlasts deployments, and is a warning until 'job resume'.",
                    all(List.of(JOB, BY), CLUSTER)),
            new AdminCommand(
                    "job resume",
                    "ends the pause of a job",
                    "The job follows its schedule again.",
                    all(List.of(JOB, BY), CLUSTER)),
            new AdminCommand(
                    "job forget",
                    "marks a job as removed",
                    "Needed only if the last instance with the job was killed. It is refused while an instance has it.",
                    all(List.of(JOB, BY), CLUSTER)),
            new AdminCommand(
                    "guard list",
                    "shows the names of the circuit breakers, and their switches",
                    "A breaker that is not switched can still be open. The operations page shows the actual states."
                            + " Asks the configuration store only. An instance counts as obeying within five seconds.",
                    CLUSTER),
            new AdminCommand(
                    "guard open",
                    "opens a circuit breaker on all instances",
                    "Calls are refused within three seconds, and fallbacks answer. The switch outlasts deployments.",
                    all(List.of(GUARD, FOR, BY), CLUSTER)),
            new AdminCommand(
                    "guard disable",
                    "lets a circuit breaker refuse no call, on all instances",
                    "The bulkhead and the time limit still apply. The switch outlasts deployments.",
                    all(List.of(GUARD, FOR, BY), CLUSTER)),
            new AdminCommand(
                    "guard resume",
                    "ends the switch of a circuit breaker",
                    "The breaker of each instance judges its calls again.",
                    all(List.of(GUARD, BY), CLUSTER)),
            new AdminCommand(
                    "config show",
                    "shows the stored configuration of a group",
                    "Asks the configuration store only.",
                    all(List.of(GROUP), CLUSTER)),
            new AdminCommand(
                    "proofs",
                    "shows which failures the application has survived, how fast, and when last",
                    "Asks the configuration store only, where the nodes record each failover. Keep the checkpoint elsewhere: it shows later"
                            + " whether the records were changed.",
                    CLUSTER),
            new AdminCommand(
                    "risks",
                    "lists the risks of the cluster with their remedies, the worst first",
                    "Asks the configuration store only, where each node publishes a profile of itself. Exit code 4 says that"
                            + " there is a critical risk or a warning, or that no node runs; notices alone give 0.",
                    CLUSTER),
            new AdminCommand(
                    "plan",
                    "writes the recovery plan of the cluster to stdout, in Markdown",
                    "The plan says what runs where and what each failure does. It has"
                            + " the commands of each recovery with the names and"
                            + " places of this cluster. It begins with the verdict of 'status'. Keep"
                            + " the plan outside the"
                            + " cluster.",
                    all(
                            List.of(
                                    of(
                                            "--start",
                                            "COMMAND",
                                            "starts the application on a host; copied into the plan, with the id of"
                                                    + " each node in place of {node}"),
                                    of("--stop", "COMMAND", "stops the application on a host; copied like --start")),
                            CLUSTER)),
            new AdminCommand(
                    "evidence export",
                    "writes the records of failovers and drills to stdout",
                    "Asks the configuration store only, or reads a file. Writes one JSON object in each line, in the form that 'evidence verify' checks.",
                    all(
                            List.of(
                                    word(
                                            "[FILE]",
                                            "the records of an election, or an earlier export,"
                                                    + " to read instead of a cluster"),
                                    flag("--csv", "a table for people instead, which cannot be checked later")),
                            CLUSTER)),
            new AdminCommand(
                    "evidence verify",
                    "finds the first record of an export that was changed, removed, moved or cut off",
                    "Needs no cluster. Exit code 4 says that there is such a record, or that the file has no records.",
                    List.of(
                            word("FILE", "an export"),
                            of(
                                    "--checkpoint",
                                    "TEXT|FILE",
                                    "a checkpoint from the log or from 'proofs', or a file that contains checkpoints, "
                                            + "such as a log. Without it, missing records at the end are not noticed"),
                            of("--key", "FILE", "public keys of the nodes, in PEM: checks the signatures"))),
            new AdminCommand(
                    "drill",
                    "causes a failover on purpose, and records whether the group survives it",
                    "Asks the leader, and waits for the result; exit code 4 says that the drill was not passed. It is refused,"
                            + " with the reasons, when a replica is missing, during a deployment or another drill, and after a"
                            + " drill that was not passed until 'drills acknowledge'.",
                    all(
                            List.of(
                                    GROUP,
                                    of(
                                            "--kind",
                                            CommandOption.KIND,
                                            "'hand-over' (the default) transfers the leadership, as"
                                                    + " a deployment does. 'isolate' cuts"
                                                    + " the leader's connections to the other nodes for"
                                                    + " some seconds. 'exit' ends"
                                                    + " the leader's process as if it was killed; it needs"
                                                    + " the drill setting 'supervised'"),
                                    flag("--dry-run", "says what it would do, and why it would be refused"),
                                    BY),
                            CLUSTER)),
            new AdminCommand(
                    "drills status",
                    "says whether drills may begin, and how the last ones ended",
                    "Asks a node. Exit code 4 says that none may begin now.",
                    CLUSTER),
            new AdminCommand(
                    "drills stop",
                    "stops all drills and automatic actions of a cluster, also a drill under way",
                    "Automatic actions are transfers to preferred leaders, moves of partitions for balance, and steps of a"
                            + " blue-green switch that go forward. Failovers go on. Asks a node. They stay stopped until 'drills"
                            + " allow'.",
                    all(List.of(required("--note", "REASON", "why, for the records"), BY), CLUSTER)),
            new AdminCommand(
                    "drills allow",
                    "allows drills and automatic actions again",
                    "Asks a node.",
                    all(List.of(BY), CLUSTER)),
            new AdminCommand(
                    "drills acknowledge",
                    "says that a person has looked at a drill that was not passed, or at a blocked action",
                    "Asks a node. Drills, and actions of the application that had no effect twice, may run again.",
                    all(
                            List.of(
                                    required(
                                            "--note",
                                            "TEXT",
                                            "what was found, and who does what until when, for the records"),
                                    BY),
                            CLUSTER)),
            new AdminCommand(
                    "site status",
                    "shows which site leads each group, and how old the copy on the other one is",
                    "Asks the nodes of one site. Exit code 4 says that nothing is being copied, or a person has to act.",
                    all(List.of(ANY_GROUP), CLUSTER)),
            new AdminCommand(
                    "site switch",
                    "gives the groups to the other site, without loss",
                    "Run it against the site that leads. Commands wait for some round trips between the sites, and are"
                            + " then refused with the name of the other site's leader.",
                    all(List.of(ANY_GROUP), CLUSTER)),
            new AdminCommand(
                    "site take-over",
                    "makes this site lead after the other one was lost",
                    "Run it against the site that follows. It first shows the most that can be lost, and is refused"
                            + " while the other site answers.",
                    all(
                            List.of(
                                    ANY_GROUP,
                                    flag("--dry-run", "only shows what can be lost"),
                                    of("--confirm", "WORD", "the word take-over, instead of being asked for it")),
                            CLUSTER)),
            new AdminCommand(
                    "site follow",
                    "gives up this site's copy of a group, and copies the other site again",
                    "For a copy that is blocked. The nodes of this site must be restarted afterwards, and then keep"
                            + " their present logs in directories left-N.",
                    all(
                            List.of(GROUP, of("--confirm", "WORD", "the word follow, instead of being asked for it")),
                            CLUSTER)),
            new AdminCommand(
                    "transfer",
                    "gives the leadership to another node",
                    "Callers are served during the transfer. It fails without a change if the target is not"
                            + " in sync or does not catch up in time.",
                    all(List.of(GROUP, of("--to", NODE, "the next leader; default: the best node")), CLUSTER)),
            new AdminCommand(
                    "switch",
                    "begins, follows, ends or shows a blue-green switch, or goes back",
                    "The switch uses the application's plan, and goes on after the command has ended. With only"
                            + " --service, shows the live colour, the last switch and the way back; exit code 4"
                            + " if the live colour does not serve.",
                    all(
                            List.of(
                                    required("--service", "NAME", "the service; with Spring, the application's name"),
                                    of(
                                            "--deploy",
                                            "COMMAND",
                                            "calls it with the idle colour or that of --to, and tries what it starts;"
                                                    + " implies --wait"),
                                    of(
                                            "--instances",
                                            "N",
                                            "the number of ready instances that --deploy demands; default: it waits up"
                                                    + " to 10 min for as many as the live colour has"),
                                    flag("--wait-for-jobs", "lets --deploy wait up to 1 h for the old colour's runs"),
                                    of("--to", "COLOUR", "begins a switch to this colour"),
                                    flag(
                                            "--new",
                                            "refuses a version that was live or tried; --wait waits 10 min for a new one"),
                                    flag("--dry-run", "ends that switch before the colour becomes live"),
                                    of("--approve", "STEP", "lets the open switch begin this step"),
                                    flag("--abort", "ends the open switch, and rolls it back if necessary"),
                                    flag("--back", "returns to the previous version at once, and rejects this one"),
                                    flag("--keep", "confirms a version that stands in for the wanted one"),
                                    flag("--idle", "prints only the colour for the next deployment"),
                                    flag(
                                            "--wait",
                                            "shows the progress until the end; exit code 4 if the switch fails")),
                            CLUSTER)),
            new AdminCommand(
                    "drain",
                    "gives away the leadership of all groups that a node leads",
                    "For a planned restart: each group is transferred to the best other node while callers are served, and the"
                            + " node is given no leadership until it is restarted or resumed. Shows the new leader"
                            + " of each group, or why it could not be transferred within 10 s.",
                    all(
                            List.of(word(NODE, "the node to drain"), flag("--resume", "lets the node lead again")),
                            CLUSTER)),
            new AdminCommand(
                    "snapshot",
                    "has a node take a snapshot now",
                    "Answers when the snapshot is on the disk. The log before it can then be deleted.",
                    all(List.of(GROUP, required("--node", NODE, "the node that takes it")), CLUSTER)),
            new AdminCommand(
                    "member remove",
                    "keeps a node out of a group until it is admitted again",
                    "Asks the leader. The node may be running or stopped. It is refused for the leader itself (transfer"
                            + " first), for a node that has never started with the group, and if fewer than minInSync replicas"
                            + " would be left in sync. Afterwards stop the node and delete the group's directory, but not"
                            + " _voter or other groups. Until then, its callers get the answer that it was removed.",
                    all(List.of(GROUP, required("--node", NODE, "the node to remove")), CLUSTER)),
            new AdminCommand(
                    "member admit",
                    "lets a node in again that was removed",
                    "Asks the leader. It is refused for a node that was not"
                            + " removed, because such a node can simply start.",
                    all(List.of(GROUP, required("--node", NODE, "the node to admit")), CLUSTER)),
            new AdminCommand(
                    "map list",
                    "lists the shared maps, or the entries of one",
                    "Prints one page, in the order of the names or keys, with the beginning of each value. " + ESCAPES,
                    all(List.of(word("[MAP]", "lists its entries")), PAGE)),
            new AdminCommand(
                    "map get",
                    "prints one value of a shared map",
                    "Exit code 1 says that the key has no value. With --json, the"
                            + " value is exact: in 'value' if it is UTF-8, and"
                            + " otherwise in 'hex'. " + ESCAPES,
                    all(List.of(word("MAP", "name of the map"), word("KEY", "the key")), SHARED)),
            new AdminCommand(
                    "map remove",
                    "removes one entry of a shared map",
                    "It may be repeated after a failure. " + ESCAPES,
                    all(List.of(word("MAP", "name of the map"), word("KEY", "the key")), SHARED)),
            new AdminCommand(
                    "map clear",
                    "removes all entries of a shared map or cache",
                    "This cannot be undone. Clearing handover.sessions logs all users out.",
                    all(
                            List.of(
                                    word("MAP", "name of the map"),
                                    of(SharedCommands.CONFIRMATION, "MAP", "the map's name again")),
                            SHARED)),
            new AdminCommand(
                    "session remove",
                    "ends all HTTP sessions of one user",
                    "The name must be exactly that of the login. The user can log in again, so lock the account first.",
                    all(List.of(word("PRINCIPAL", "name of the user")), SHARED)),
            new AdminCommand("counter list", "lists the shared counters", "Those that are 0 are left out.", PAGE),
            new AdminCommand(
                    "counter set",
                    "sets a shared counter after a restore of disposable instances",
                    "Run it before the first instance starts, so that no number is given out twice. It needs"
                            + " --database. The next add(1) returns VALUE + 1.",
                    all(
                            List.of(
                                    word("COUNTER", "name of the counter"),
                                    word("VALUE", "the highest number that was used"),
                                    CommandOption.flag("--force", "also creates or lowers the counter"),
                                    of("--group", NAME, "group of the shared state; default: shared"),
                                    BY),
                            CLUSTER)),
            new AdminCommand(
                    "lock list",
                    "shows who holds each shared lock, since when, and who waits",
                    "Waiting nodes are in the order in which they get the lock.",
                    PAGE),
            new AdminCommand(
                    "log lost",
                    "shows the commands that a take-over of another site or a recovery has lost",
                    "Reads the logs that a node has set aside in GROUP/left-N; the node may run. Commands of shared"
                            + " state are shown as keys and values, and others as text. " + ESCAPES,
                    List.of(word(DIRECTORY, "data directory of the node, or a directory below it"), SEARCH)),
            new AdminCommand(
                    "log verify",
                    "reads a stopped node's log and checks every record",
                    "Changes nothing. Exit code 1 says that it is damaged, and the message where.",
                    List.of(STOPPED)),
            new AdminCommand(
                    "log dump",
                    "lists snapshots and entries",
                    "Changes nothing. The complete snapshots come first, with the newest at the "
                            + "top. If the log is "
                            + "damaged, it lists the entries before the damage, names the damage,"
                            + " and exits with 1. With the options of a cluster,"
                            + " entries that the group skips are marked.",
                    all(
                            List.of(
                                    STOPPED,
                                    of("--from", "N", "index of the first entry; default: where the log begins"),
                                    of("--to", "N", "index of the last entry; default: where the log ends"),
                                    flag("--text", "adds the entries as text, or as keys and values for shared state"),
                                    SEARCH,
                                    flag("--payload", "adds the bytes of the entries in hexadecimal")),
                            CLUSTER)),
            new AdminCommand(
                    "log skip",
                    "has a group skip the entry at which all of its replicas have stopped",
                    "Use it when the state machine throws on one command, so that every replica stops "
                            + "again after each restart. It is"
                            + " refused unless the in-sync replicas have stopped at this entry. If all disposable"
                            + " instances were replaced, a new one must have stopped there. Asks for the group's"
                            + " name; restart all nodes afterwards.",
                    all(
                            List.of(
                                    GROUP,
                                    required(
                                            "--index",
                                            "N",
                                            "index of the entry, as the replicas' fault names it ('status')"),
                                    of("--yes-i-skip", "GROUP", "the group's name, instead of being asked for it")),
                            CLUSTER)),
            new AdminCommand(
                    "recover",
                    "recovers a cluster after its voters, disks or configuration store were lost or " + "rolled back",
                    "Stop all nodes. For disposable instances, run it once with --database, --cluster and --archive:"
                            + " it restores the groups that the database has lost. Otherwise, run it on each host at"
                            + " the same time, each with its data"
                            + " directory, or once with all"
                            + " directories. It compares them with the archive and the second site,"
                            + " says what is lost, and"
                            + " asks once, on the host of the first node. Then start the nodes in any order. It deletes"
                            + " nothing, and refuses while a node runs or if no recovery is needed. If"
                            + " it was interrupted,"
                            + " run it again.",
                    all(all(RecoverOptions.HOSTS, RecoverOptions.SOURCES), all(List.of(BY), CLUSTER))),
            new AdminCommand(
                    "force-recover",
                    "begins a new history with this stopped node's log; 'recover' is simpler",
                    "Use it when all in-sync replicas are lost for good, or all but one that waits for "
                            + "another. Says what may be lost"
                            + " and asks for the group's name. It refuses if no recovery is"
                            + " needed. If it was interrupted, run it again.",
                    all(
                            List.of(
                                    STOPPED,
                                    of(
                                            "--other",
                                            "DIRECTORY,...",
                                            "the group's other copies, as far as they can be read from here; refused if one of"
                                                    + " them holds more"),
                                    DIAL,
                                    SITE_LOST,
                                    CONFIRMATION,
                                    flag("--store-was-lost", "the configuration store's data is gone"),
                                    flag(
                                            "--restored-backup",
                                            "DIRECTORY was restored from a backup, because all data directories are lost; do not"
                                                    + " start its node before")),
                            CLUSTER)),
            new AdminCommand(
                    "archive list",
                    "shows what can be restored from an archive",
                    "Shows each history with the states that can be restored. Between two ranges are entries that were never"
                            + " archived. Also names the keys of an encrypted archive, and the history that 'archive restore'"
                            + " takes by default: the one that the configuration store names, or else the one that began last."
                            + " For disposable instances, it ends with the releases and restores that the archive covers.",
                    all(all(ARCHIVE, List.of(ANY_GROUP)), CLUSTER)),
            new AdminCommand(
                    "archive verify",
                    "reads everything in an archive and checks it",
                    "Names every object that was changed, cut off, exchanged or lost, or does not belong there, and keys that are"
                            + " missing or wrong. The exit code is 4 then. Without any key, only the checksums of an encrypted"
                            + " archive are compared.",
                    all(all(ARCHIVE, List.of(ANY_GROUP)), CLUSTER)),
            new AdminCommand(
                    "archive restore",
                    "restores the newest or an earlier state from an archive",
                    "Says what is lost. For disposable instances, it writes all groups or one into --database in"
                            + " one transaction; --store replaced undoes that. It refuses another cluster's archive,"
                            + " and a time whose state is not known. With --to, it makes one group's"
                            + " directory. Then start that node. On all others, move the"
                            + " group's directory away first, and keep _voter. It refuses while a node of the group runs,"
                            + " and overwrites nothing. If it was interrupted, run it again. It asks for the group's name if"
                            + " the configuration store knows the group, or if there is a second site.",
                    all(
                            all(ARCHIVE, CLUSTER),
                            List.of(
                                    of("--group", NAME, "name of the group; default for disposable instances: all"),
                                    of("--to", DIRECTORY, "data directory of the node; not for disposable instances"),
                                    CommandOption.flag("--dry-run", "says what would be lost, and changes nothing"),
                                    CommandOption.flag(RecoverOptions.YES, "does not ask"),
                                    RecoverOptions.COPY,
                                    BY,
                                    SITE_LOST,
                                    of(
                                            "--at",
                                            "TIME|INDEX",
                                            "state to restore, by time (2026-12-01T10:15Z or '2026-12-01 11:15:00 +0100') or index;"
                                                    + " default: the newest one"),
                                    of(
                                            "--node",
                                            NODE,
                                            "name of the node; default: the one that has archived the state"),
                                    of(
                                            "--lineage",
                                            "ID,...",
                                            "history of each group to restore; 'archive list' shows the default"),
                                    of(
                                            "--dial",
                                            ADDRESSES,
                                            "HOST:PORT,... where the group's nodes listened; refused if one of them still does. The last leader"
                                                    + " is dialled anyway"),
                                    of(
                                            "--stopped",
                                            "ADDRESS",
                                            "HOST:PORT where the last leader listened, if another program does so by now"),
                                    CONFIRMATION))),
            new AdminCommand(
                    "group forget",
                    "removes a group from the configuration store, so that it can start empty",
                    "Use it when the data directories of all replicas are gone, and the group still waits"
                            + " for them. Removes the configuration and the boot records, and lists them. Asks for the"
                            + " group's name. It refuses while a node of the group runs. A data directory that is left cannot be"
                            + " used any more.",
                    all(List.of(word("GROUP", "name of the group"), DIAL, SITE_LOST, CONFIRMATION), CLUSTER)),
            new AdminCommand(
                    "store move",
                    "moves a stopped cluster between voters, ZooKeeper and a database",
                    "Stop all nodes, and give the options of both stores. If one of them is voters,"
                            + " run it on the host of"
                            + " each voter at the same time, each with its data directory, or once"
                            + " with all directories."
                            + " Then start the nodes with the new setting, in any order. Their data"
                            + " stays as it is. If it"
                            + " was interrupted, run it again before any node starts. Between ZooKeeper and a database,"
                            + " --cluster is the znode and --node-cluster the name in the database.",
                    all(all(RecoverOptions.HOSTS, List.of(NEW_STORE)), CLUSTER)),
            new AdminCommand(
                    "store copy",
                    "moves a stopped cluster to another store through witnesses; 'store move' is simpler",
                    "Stop all nodes. If one store is voters, start a witness for each voter, with the id and the data "
                            + "directory of its node: 'java -cp \"app/lib/*\""
                            + " dev.handover.netty.Witness a 0.0.0.0:7101 LIST "
                            + "DIRECTORY --new-store'. Run this command with the options of"
                            + " both stores, stop the witnesses, and start the"
                            + " nodes with the new setting. Their data stays as it is. It copies configurations, boot counters"
                            + " and records. It refuses while a node runs with a group, and if the new place has other groups."
                            + " Then it marks the old place, where no node can continue any more. If it was interrupted, run it"
                            + " again before any node starts. Between ZooKeeper and a database, --cluster is the znode and"
                            + " --node-cluster the name in the database. Disposable groups cannot be copied.",
                    all(List.of(NEW_STORE), CLUSTER)),
            new AdminCommand(
                    "store reset-copy",
                    "empties a cluster in a copy of its database, such as a dump for staging",
                    "Deletes the groups, records and archive that were copied, so that the next instance starts"
                            + " without the original's sessions and locks. --database must be on the command line. It"
                            + " refuses while a node runs on that database, and if nothing shows that it is a copy."
                            + " Asks for the cluster's name. If it was interrupted, run it again.",
                    all(
                            List.of(
                                    flag(
                                            CopyReset.CLONE,
                                            "the database is a copy although it cannot be told from the original"),
                                    of(
                                            CopyReset.CONFIRMATION,
                                            "CLUSTER",
                                            "the cluster's name, instead of being asked for it")),
                            CLUSTER)),
            new AdminCommand(
                    "settings",
                    "shows the settings that apply, and where each one comes from",
                    "Each option of this command is also a variable (HA_ADMIN_TLS_KEY) and a line in the "
                            + "file of --settings (tls-key=FILE). Paths in the file are relative to it."
                            + " Options override variables, and variables override the file. 'address', 'database',"
                            + " 'voters' and 'zookeeper' count as one setting, together with the cluster names beside"
                            + " them."
                            + " Credentials can only be variables or lines: secret, database-username, database-password, "
                            + "zookeeper-username, zookeeper-password, zookeeper-trust-password and "
                            + "zookeeper-key-password. The variables of the first five may also begin with "
                            + "HANDOVER_. Make a file with credentials readable only for its owner.",
                    all(CLUSTER, ARCHIVE)),
            new AdminCommand(
                    COMPLETION,
                    "prints a script that completes commands and options in bash and zsh",
                    "The script completes the command 'ha-admin', for instance an alias of 'java -jar /opt/ha-admin.jar'. Run it in"
                            + " the shell: 'source <(ha-admin completion)'.",
                    List.of()));

    private CommandCatalog() {}

    static boolean isCommand(String name) {
        return ALL.stream().anyMatch(command -> command.name().equals(name));
    }

    /** Returns whether the command reads variables and the file of settings. */
    static boolean takesSettings(String name) {
        return ALL.stream()
                .anyMatch(command ->
                        command.name().equals(name) && command.options().contains(SETTINGS));
    }

    /** Returns the names of the commands that begin with this word and have another. */
    static List<String> beginningWith(String word) {
        return ALL.stream()
                .map(AdminCommand::name)
                .filter(name -> name.startsWith(word + " "))
                .toList();
    }
}

package dev.handover.admin;

/** The exit codes, for scripts. {@code --help} lists them. */
enum ExitCode {
    DONE(0, "done"),
    FAILED(
            1,
            "failed: the configuration store or a node does not answer, a log is damaged, or there is no such group, node or directory."
                    + " The message says so if something may have been done"),
    WRONG_ARGUMENTS(2, "wrong arguments; nothing was done"),
    REFUSED(3, "refused, because the command is not safe or not needed now; nothing was changed"),
    PROBLEMS(
            4,
            "answered, with problems: 'status' has a critical verdict, or has found a group that is not served as"
                    + " it should be, or no group at"
                    + " all; 'site status' has found that nothing is copied; 'drain' has left groups on the node; 'evidence verify' has found a record that is not as it was"
                    + " written; 'archive verify' has found damage, or a key is missing or wrong; 'drill' was not passed or, with --dry-run, would be refused; 'drills status' has"
                    + " found that none may begin now; 'risks' has found a critical risk or a warning;"
                    + " 'switch --wait' has seen the switch fail");

    private final int number;
    private final String meaning;

    ExitCode(int number, String meaning) {
        this.number = number;
        this.meaning = meaning;
    }

    int number() {
        return number;
    }

    String meaning() {
        return meaning;
    }
}

package dev.handover.examples.teashop;

/** A request that the shop does not carry out. The message is for the client. */
final class Refusal extends Exception {
    private static final long serialVersionUID = 1;

    /** The HTTP status. */
    final int status;

    Refusal(int status, String message) {
        super(message);
        this.status = status;
    }
}

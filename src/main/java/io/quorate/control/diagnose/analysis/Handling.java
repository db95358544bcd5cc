package io.quorate.control.diagnose.analysis;

/**
 * The strongest response that a diagnosis code permits. The response to a particular diagnosis also depends on the
 * evidence, and is given by {@link Actionability}.
 */
public enum Handling {
    /** A recovery, once replicas that were probed after the failure began confirm the failure. */
    RECOVER_IF_CONFIRMED("recovery (if replicas confirm the failure)"),
    /** A recovery without further confirmation, because the server or its replicas reported the state. */
    RECOVER("recovery"),
    /** The failure is recorded and the detection hooks run, but no recovery starts. */
    DETECT("detection hooks only"),
    /** The diagnosis is only shown. */
    SHOW("none");

    private final String description;

    Handling(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }
}

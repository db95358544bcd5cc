package io.quorate.model;

/**
 * The tag of a server that a job is about to restart or is restarting. Such a server is not chosen to acknowledge
 * commits, so it leaves its primary's {@link Acknowledgers} before it goes down. The value identifies the job.
 */
public final class PendingRestart {

    public static final String TAG = "restart-pending";

    private PendingRestart() {}

    public static boolean isSetOn(Member server) {
        return server.annotations().tags().containsKey(TAG);
    }
}

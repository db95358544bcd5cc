package io.quorate.demo.sandbox;

/**
 * This machine cannot run the requested server version. The one-line message gives the reason and a remedy. Tests abort
 * on this exception; the demo tries another version.
 */
public final class DistributionUnavailable extends SandboxException {

    private static final long serialVersionUID = 1L;

    public DistributionUnavailable(ServerDistribution distribution, String reason) {
        super(distribution + " is not available here: " + reason);
    }
}

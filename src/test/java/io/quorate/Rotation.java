package io.quorate;

import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Selects the share of the tests tagged {@value #TAG} that CI runs for a commit. Without the system property
 * {@code quorate.commit}, every test runs. JUnit loads this filter as a service.
 */
public final class Rotation implements PostDiscoveryFilter {
    /** Never put this tag on a test of failover, erasure, access or released data. */
    public static final String TAG = "rotating";

    static final int SHARES = 8;

    private final String commit;

    public Rotation() {
        this(System.getProperty("quorate.commit", ""));
    }

    Rotation(String commit) {
        this.commit = commit;
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (commit.isEmpty() || !test.getTags().contains(TestTag.create(TAG))) {
            return FilterResult.includedIf(true);
        }
        // A class stays together, because its tests share servers. The first segment names the engine.
        String outermostClass = test.getUniqueId().getSegments().get(1).getValue();
        return FilterResult.includedIf(
                LongTestSlices.sliceOf(outermostClass) % SHARES == Integer.parseInt(commit, 0, 1, 16) % SHARES);
    }
}

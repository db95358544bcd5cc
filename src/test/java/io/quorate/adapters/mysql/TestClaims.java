package io.quorate.adapters.mysql;

import io.quorate.model.Verdict;

public final class TestClaims {

    /** Never ends. Its sessions are marked like any other. */
    public static final WriteClaim CLAIM =
            new WriteClaim(WriteClaim.Kind.OPERATION, "test", Verdict::allowed, Verdict::allowed);

    private TestClaims() {}
}

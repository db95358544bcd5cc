package io.quorate.adapters.mysql;

import java.util.Optional;

public final class TestClaims {

    /** Never ends. Its sessions are marked like any other. */
    public static final WriteClaim CLAIM =
            new WriteClaim(WriteClaim.Kind.OPERATION, "test", Optional::empty, Optional::empty);

    private TestClaims() {}
}

package io.quorate.control.route.proxy.haproxy;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.Rotation;
import io.quorate.demo.sandbox.SandboxFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** Runs the same tests on HAProxy 3. */
@Tag(Rotation.TAG)
class HaProxy3RuntimeApiIT extends HaProxyRuntimeApiIT {

    HaProxy3RuntimeApiIT() throws IOException {}

    @Override
    Path program() {
        Path program = SandboxFolders.standard().cache().resolve("haproxy-3/haproxy");
        assumeTrue(Files.isExecutable(program), "run `bin/fetch-servers haproxy-3` to download HAProxy 3");
        return program;
    }
}

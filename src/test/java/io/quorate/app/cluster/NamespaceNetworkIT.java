package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

class NamespaceNetworkIT {

    /** An open handle keeps a deleted namespace alive, as the retransmitting socket of a killed node does. */
    @Test
    void opensWhileTheKernelStillHoldsTheNamespacesOfAClosedNetwork() throws IOException {
        NamespaceNetwork.unavailabilityReason().ifPresent(Assumptions::abort);
        InputStream handle;
        try (NamespaceNetwork firstNetwork = NamespaceNetwork.open(1)) {
            String namespace = firstNetwork.nodeHosts().get(0).commandPrefix().get(3);
            handle = Files.newInputStream(Path.of("/run/netns", namespace));
        }
        try (handle;
                NamespaceNetwork secondNetwork = NamespaceNetwork.open(1)) {
            assertThat(Commands.run(
                            "ip",
                            "route",
                            "get",
                            secondNetwork.nodeHosts().get(0).clientAddress()))
                    .contains(secondNetwork.hostAddress());
        }
    }
}

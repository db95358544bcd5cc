package io.quorate.raft.actor.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerAddressesTest {

    private CompletableFuture<List<InetAddress>> answer = CompletableFuture.failedFuture(new UnknownHostException());
    private final PeerAddresses addresses = new PeerAddresses(host -> answer);

    private static List<InetAddress> address(int last) throws UnknownHostException {
        return List.of(InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) last}));
    }

    @Test
    void aNameThatNeverResolvedHasNoAddress() {
        assertThat(addresses.of("a").join()).isEmpty();
    }

    @Test
    void theLatestAddressIsUsedWhileDnsFails() throws UnknownHostException {
        for (int last = 1; last <= 2; last++) {
            answer = CompletableFuture.completedFuture(address(last));
            assertThat(addresses.of("a").join()).isEqualTo(address(last));
        }
        answer = CompletableFuture.failedFuture(new UnknownHostException());

        assertThat(addresses.of("a").join()).isEqualTo(address(2));
        assertThat(addresses.of("b").join()).isEmpty();
    }

    @Test
    void aSlowLookupServesTheNextConnection() throws UnknownHostException {
        answer = CompletableFuture.completedFuture(address(1));
        addresses.of("a").join();
        answer = new CompletableFuture<>();
        assertThat(addresses.of("a").join()).isEqualTo(address(1));

        answer.complete(address(2));
        answer = new CompletableFuture<>();

        assertThat(addresses.of("a").join()).isEqualTo(address(2));
    }
}

package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberAddressTest {

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1:10008", "[::1]:10008", "db-1.example.com:1", "localhost:65535"})
    void acceptsValidAddresses(String address) {
        assertThat(MemberAddress.isUsable(address)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"node_4:17346", "a.b_c.d:1", "bad host:1", "h:99999", "h:0", "h", "", "h:1/x y"})
    void rejectsInvalidAddresses(String address) {
        assertThat(MemberAddress.isUsable(address)).isFalse();
    }
}

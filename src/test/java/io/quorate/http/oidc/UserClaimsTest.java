package io.quorate.http.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UserClaimsTest {

    @Test
    void groupsComeFromAListASingleNameOrANestedClaim() {
        UserClaims claims = new UserClaims(
                "1",
                Map.of(
                        "groups", List.of("dba", 7, "staff"),
                        "team", "on call",
                        "realm_access", Map.of("roles", List.of("admin")),
                        "https://example.com/groups", List.of("dev")));

        assertThat(claims.groups("groups")).containsExactly("dba", "staff");
        assertThat(claims.groups("team")).containsExactly("on call");
        assertThat(claims.groups("realm_access.roles")).containsExactly("admin");
        assertThat(claims.groups("https://example.com/groups")).containsExactly("dev");
        assertThat(claims.groups("realm_access")).isEmpty();
        assertThat(claims.groups("team.missing")).isEmpty();
    }

    @Test
    void aMissingNameIsReportedWithTheClaimsThatExist() {
        assertThatThrownBy(() -> new UserClaims("1", Map.of("upn", "alice")).name("preferred_username"))
                .isInstanceOf(SignInFailure.class)
                .hasMessageContainingAll("OIDCNameClaim", "[upn]");
    }

    @Test
    void anUnverifiedAddressIsNoName() throws SignInFailure {
        String address = "alice@example.com";
        assertThat(new UserClaims("1", Map.of("email", address, "email_verified", true)).name("email"))
                .isEqualTo(address);
        assertThatThrownBy(() -> new UserClaims("1", Map.of("email", address, "email_verified", false)).name("email"))
                .isInstanceOf(SignInFailure.class);
    }
}

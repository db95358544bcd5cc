package io.quorate.service.api.v2;

@ApiDoc("The credentials of a local user.")
public record SignInRequest(
        @ApiDoc("A name in the Users setting.") String user,
        @ApiDoc("The user's password.") String password) {

    @Override
    public String toString() {
        return "SignInRequest[" + user + "]";
    }
}

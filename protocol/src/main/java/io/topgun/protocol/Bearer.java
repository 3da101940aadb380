package io.topgun.protocol;

/** A token in a request of HTTP (RFC 6750). */
public final class Bearer {
    private Bearer() {}

    /**
     * The value of the header {@code Authorization}, without the white space around the token: out of a file it has a line break.
     *
     * @param name what the user knows the token as
     * @throws IllegalArgumentException if it is not printable ASCII; the JDK's refusal would have the token in its text, and so in a log
     */
    public static String of(String token, String name) {
        String stripped = token.strip();
        if (stripped.chars().anyMatch(c -> c < ' ' || c > '~')) {
            throw new IllegalArgumentException(name + " has a character that no header takes");
        }
        return "Bearer " + stripped;
    }
}

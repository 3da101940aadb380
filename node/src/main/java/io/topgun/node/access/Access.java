package io.topgun.node.access;

import com.typesafe.config.Config;
import io.topgun.node.settings.SettingsException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Who may come in, and what they may do then. */
public final class Access {
    private final List<String> tokens;
    private final Optional<SignedTokens> signed;
    private final Subjects subjects;

    /** What becomes of who presents a token, or none. */
    public sealed interface Entry {
        /**
         * Comes in.
         *
         * @param until when the token is not good any more; empty if it always is
         * @param subject whose token it is, if it says so
         */
        record Granted(Rights rights, Optional<Instant> until, Optional<String> subject) implements Entry {
            /** Of who has not come in yet. */
            public static final Granted NOTHING = new Granted(Rights.NONE, Optional.empty(), Optional.empty());
        }

        record Refused(String why) implements Entry {}

        /** May come again: nobody can tell yet, or there is no room. */
        record Later(String why) implements Entry {}
    }

    /**
     * The settings of a node.
     *
     * @param tokens whose bearers may do everything; with none everybody may
     * @param jwt the tree {@code topgun.auth.jwt}
     * @param isClockWrong whether this node knows that its wall clock is out of bounds, by which signed tokens begin and end
     * @throws SettingsException if one of them cannot be meant so
     */
    public static Access of(List<String> tokens, Config jwt, BooleanSupplier isClockWrong) {
        Optional<SignedTokens> signed = SignedTokens.of(jwt, isClockWrong);
        if (signed.isPresent() && tokens.isEmpty()) {
            throw new SettingsException("Invalid setting: with topgun.auth.jwt.keys and no topgun.auth.tokens whoever"
                    + " presents no token could do everything. Set topgun.auth.tokens, for operators.");
        }
        int connectionsMax = jwt.getInt("connections-max");
        if (connectionsMax < 1) {
            throw new SettingsException(
                    "Invalid setting: topgun.auth.jwt.connections-max is " + connectionsMax + ", not 1 or more");
        }
        return new Access(tokens, signed, new Subjects(connectionsMax));
    }

    private Access(List<String> tokens, Optional<SignedTokens> signed, Subjects subjects) {
        this.tokens = tokens.stream().map(String::strip).toList();
        this.signed = signed;
        this.subjects = subjects;
    }

    /** Whether nobody is asked for a token. */
    public boolean isOpen() {
        return tokens.isEmpty();
    }

    /** Whether some may come in who may not read everything. */
    public boolean hasRules() {
        return signed.isPresent();
    }

    /**
     * Whether a token is one of those configured, or none is; takes the same time for every token of a length. White space around one does
     * not count: out of a file it has a line break, which no header takes.
     */
    public boolean isOperator(Optional<String> token) {
        byte[] given = token.orElse("").strip().getBytes(StandardCharsets.UTF_8);
        boolean found = isOpen();
        for (String one : tokens) {
            found |= MessageDigest.isEqual(one.getBytes(StandardCharsets.UTF_8), given);
        }
        return found;
    }

    /** Lets a connection in, or not; one that is has to {@link #leave}. */
    public Entry enter(Optional<String> token) {
        if (isOperator(token)) {
            return new Entry.Granted(Rights.ALL, Optional.empty(), Optional.empty());
        }
        Entry entry = signed.isPresent() && token.isPresent()
                ? signed.get().judge(token.get())
                : new Entry.Refused("the token is missing or wrong");
        boolean hasNoRoom = entry instanceof Entry.Granted granted
                && !granted.subject().map(subjects::enter).orElse(true);
        return hasNoRoom ? new Entry.Later("the token's subject has too many connections") : entry;
    }

    /** A connection that was let in is gone. */
    public void leave(Entry.Granted granted) {
        granted.subject().ifPresent(subjects::leave);
    }

    /** Why no signed token can be checked, as the keys have never been read; to ask has them looked for again. */
    public Optional<String> whyNotReady() {
        return signed.filter(some -> some.keys().mayHaveMore(null))
                .map(some -> "the keys of topgun.auth.jwt.keys have not been read yet");
    }

    /** For how long the keys of signed tokens have not been read; empty where no such tokens are taken. */
    public Optional<Duration> keysAge() {
        return signed.map(some -> some.keys().age());
    }
}

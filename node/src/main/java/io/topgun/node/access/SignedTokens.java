package io.topgun.node.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import com.typesafe.config.Config;
import io.topgun.node.settings.SettingsException;
import io.topgun.protocol.Selection;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** JSON Web Tokens (RFC 7519) of an identity provider, or of the application's own server. */
final class SignedTokens {
    /** The clocks of who issues and who checks may differ by so much. */
    private static final Duration SKEW = Duration.ofSeconds(DefaultJWTClaimsVerifier.DEFAULT_MAX_CLOCK_SKEW_SECONDS);

    private static final Set<JWSAlgorithm> ALGORITHMS = algorithms();

    private static final Logger LOG = LoggerFactory.getLogger(SignedTokens.class);

    private final SigningKeys keys;
    private final List<Rule> rules;
    private final BooleanSupplier isClockWrong;
    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

    /** As {@code topgun.auth.jwt} tells; empty where neither keys nor rules are set. */
    static Optional<SignedTokens> of(Config jwt, BooleanSupplier isClockWrong) {
        String keys = jwt.getString("keys");
        List<Rule> rules = jwt.getConfigList("rules").stream().map(Rule::of).toList();
        if (keys.isEmpty() && rules.isEmpty()) {
            return Optional.empty();
        }
        if (keys.isEmpty()) {
            throw new SettingsException("Invalid setting: topgun.auth.jwt.rules without topgun.auth.jwt.keys:"
                    + " no token could be checked, and no rule would hold");
        }
        if (rules.isEmpty()) {
            throw new SettingsException("Invalid setting: topgun.auth.jwt.keys without topgun.auth.jwt.rules:"
                    + " nobody who presents such a token could do anything");
        }
        String issuer = jwt.getString("issuer");
        String audience = jwt.getString("audience");
        if (SigningKeys.isAddress(keys) && issuer.isEmpty() && audience.isEmpty()) {
            throw new SettingsException(
                    "Invalid setting: topgun.auth.jwt.keys is an address, and neither issuer nor audience"
                            + " is set: who has the keys may sign for others, too");
        }
        return Optional.of(new SignedTokens(SigningKeys.at(keys), issuer, audience, rules, isClockWrong));
    }

    SignedTokens(SigningKeys keys, String issuer, String audience, List<Rule> rules, BooleanSupplier isClockWrong) {
        this.isClockWrong = isClockWrong;
        this.keys = keys;
        this.rules = List.copyOf(rules);
        JWTClaimsSet.Builder wanted = new JWTClaimsSet.Builder();
        if (!issuer.isEmpty()) {
            wanted.issuer(issuer);
        }
        // RFC 9068 gives access tokens a type of their own.
        processor.setJWSTypeVerifier(new DefaultJOSEObjectTypeVerifier<>(
                JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), new JOSEObjectType("application/at+jwt"), null));
        processor.setJWSKeySelector(
                new JWSVerificationKeySelector<>(ALGORITHMS, (selector, context) -> selector.select(keys.now())));
        // One without an end could not be taken back.
        processor.setJWTClaimsSetVerifier(
                new DefaultJWTClaimsVerifier<>(audience.isEmpty() ? null : audience, wanted.build(), Set.of("exp")));
    }

    /** Those of the JDK. */
    private static Set<JWSAlgorithm> algorithms() {
        Set<JWSAlgorithm> algorithms = new HashSet<>(JWSAlgorithm.Family.HMAC_SHA);
        algorithms.addAll(JWSAlgorithm.Family.RSA);
        algorithms.addAll(Set.of(JWSAlgorithm.ES256, JWSAlgorithm.ES384, JWSAlgorithm.ES512));
        return algorithms;
    }

    SigningKeys keys() {
        return keys;
    }

    Access.Entry judge(String token) {
        try {
            SignedJWT jwt = SignedJWT.parse(token);
            if (keys.mayHaveMore(jwt.getHeader().getKeyID())) {
                return new Access.Entry.Later("the key of the token is being looked for");
            }
            JWTClaimsSet claims = processor.process(jwt, null);
            if (jwt.getPayload().toJSONObject().get("sub") instanceof Double) {
                // The library has made a text of it, which others have, too.
                return new Access.Entry.Refused("the subject of the token is a number that would be rounded");
            }
            Rights rights = rights(claims.getClaims());
            if (rights.areTooMany()) {
                return new Access.Entry.Refused("the token opens too many maps or parts of maps, each by its name");
            }
            return new Access.Entry.Granted(
                    rights,
                    Optional.of(claims.getExpirationTime().toInstant().plus(SKEW)),
                    Optional.ofNullable(claims.getSubject()));
        } catch (ParseException e) {
            return new Access.Entry.Refused("the token is wrong");
        } catch (BadJOSEException | JOSEException e) {
            if (!(e instanceof BadJWTException)) {
                keys.lookSoon(); // not for its claims: its key may be new, and have no name or that of the one before
            } else if (isClockWrong.getAsBoolean()) {
                // A client gives up on a refusal, with all that it has yet to write.
                return new Access.Entry.Later("the node's clock is out of bounds, by which tokens begin and end");
            }
            return new Access.Entry.Refused("the token is refused: " + e.getMessage());
        } catch (RuntimeException e) {
            LOG.debug("a token that the library does not foresee", e);
            return new Access.Entry.Refused("the token is wrong");
        }
    }

    private Rights rights(Map<String, Object> claims) {
        List<Rights.Names> read = new ArrayList<>();
        List<Rights.Names> write = new ArrayList<>();
        List<Selection> readRows = new ArrayList<>();
        List<Selection> writeRows = new ArrayList<>();
        for (Rule rule : rules) {
            if (rule.where().isEmpty()) {
                (rule.mayWrite() ? write : read).addAll(rule.maps(claims));
            } else {
                (rule.mayWrite() ? writeRows : readRows).addAll(rule.rows(claims));
            }
        }
        return new Rights(read, write, readRows, writeRows);
    }
}

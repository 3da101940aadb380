package io.topgun.node.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.time.Instant;
import java.util.Date;

/** An identity provider with one key. */
public final class Issuer {
    public static final String NAME = "https://id.example.org";

    private final ECKey key;

    public Issuer(String keyId) throws JOSEException {
        key = new ECKeyGenerator(Curve.P_256).keyID(keyId).generate();
    }

    /** What it publishes. */
    public JWKSet keys() {
        return new JWKSet(key.toPublicJWK());
    }

    /** A token for somebody that is good until then. */
    public String token(String sub, Instant end) throws JOSEException {
        return sign(new JWTClaimsSet.Builder().issuer(NAME).subject(sub).expirationTime(Date.from(end)));
    }

    String sign(JWTClaimsSet.Builder claims) throws JOSEException {
        return sign(new JWSHeader.Builder(JWSAlgorithm.ES256), claims);
    }

    String sign(JWSHeader.Builder header, JWTClaimsSet.Builder claims) throws JOSEException {
        SignedJWT jwt = new SignedJWT(header.keyID(key.getKeyID()).build(), claims.build());
        jwt.sign(new ECDSASigner(key));
        return jwt.serialize();
    }
}

package io.kvasir.access.user;

import io.kvasir.proto.internal.v1.ConfigDocument;
import io.kvasir.proto.internal.v1.DocumentState;

/// The parsed users that a cluster holds. If this build cannot read a new version of them,
/// everybody is denied. The previous version does not stay in force, as it does with a users file,
/// because the new one may have removed a key.
public final class ClusterUsers {
    /// The problem of a server whose setting `users` takes precedence.
    public static final String USES_FILE = "uses its users file instead; remove its setting users";

    private volatile Users current = Users.parse(UsersDocument.EMPTY);
    private DocumentState state = DocumentState.getDefaultInstance();

    /// Returns the same instance until the users change.
    public Users current() {
        return current;
    }

    /// Does nothing unless the document is newer.
    public synchronized DocumentState update(ConfigDocument document) {
        if (document.getVersion() > state.getVersion()) {
            DocumentState.Builder next =
                    DocumentState.newBuilder().setVersion(document.getVersion());
            try {
                current = Users.parse(document.getText()).succeeding(current);
            } catch (RuntimeException e) {
                current = Users.parse(UsersDocument.EMPTY).succeeding(current);
                next.setProblem("denies all users, because it cannot read them: " + e.getMessage());
            }
            state = next.build();
        }
        return state;
    }
}

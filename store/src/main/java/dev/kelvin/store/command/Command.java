package dev.kelvin.store.command;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.Principal;

/**
 * The data of a log entry: a header that names the node that took the request, and a payload, which
 * is usually the request as the client sent it.
 *
 * <p>Layout, big-endian, with sizes in bytes: format version (1), kind (1), origin member (8),
 * origin incarnation (8), request number (8), length of the extension (2), the extension itself,
 * payload (the rest). In version 1, only an expiry has an extension: its explanation, which earlier
 * releases skip and this one counts as a part of the payload. In version 2 it is the client: auth
 * revision (8), name of the user in UTF-8 (the rest).
 *
 * @param version format version of the header, from 1
 * @param origin member that took the request. It answers the client when it applies the entry.
 * @param incarnation random number that the member's process chose when it started. With it, the
 *     outcome of a request to an earlier process never becomes the answer to a new request with the
 *     same number.
 * @param request number of the request in that process
 * @param payload the request, in the format of its kind ({@link CommandKind}); a view of the
 *     entry's data
 */
public record Command(
    int version,
    CommandKind kind,
    long origin,
    long incarnation,
    long request,
    Principal client,
    ByteString payload) {}

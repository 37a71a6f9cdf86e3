package dev.kelvin.fuzz;

/** What a frame is meant to be; a run counts each, and fails if one never happened. */
enum Kind {
  CACHE_GET(Protocol.CACHE, "a GET"),
  CACHE_SET(Protocol.CACHE, "a SET"),
  CACHE_SET_TTL(Protocol.CACHE, "a SET with a TTL"),
  CACHE_JOIN(Protocol.CACHE, "a JOIN that must be refused"),
  CACHE_BINARY(Protocol.CACHE, "key and value of any bytes"),
  CACHE_NUMBERS(Protocol.CACHE, "TTLs and lengths at their edges, framing whole"),
  CACHE_FLIPPED(Protocol.CACHE, "a frame with bits flipped"),
  CACHE_LENGTH(Protocol.CACHE, "a length field at an extreme"),
  CACHE_SPLICED(Protocol.CACHE, "parts of two frames joined"),
  CACHE_COMMAND(Protocol.CACHE, "a command that is none, and more behind it"),
  CACHE_RANDOM(Protocol.CACHE, "random bytes"),
  CACHE_OVERSIZED(Protocol.CACHE, "a value larger than allowed, all of it sent"),
  CACHE_TRUNCATED(Protocol.CACHE, "a frame that ends early"),
  CACHE_SPLIT(Protocol.CACHE, "a frame in two packets, cut at each byte in turn"),
  CACHE_DRIBBLED(Protocol.CACHE, "a frame byte by byte"),

  JSON_GET(Protocol.JSON, "a get"),
  JSON_PUT(Protocol.JSON, "a put"),
  JSON_PUT_TTL(Protocol.JSON, "a put with a ttl"),
  JSON_DELETE(Protocol.JSON, "a delete"),
  JSON_FLIPPED(Protocol.JSON, "a line with bits flipped"),
  JSON_SPLICED(Protocol.JSON, "parts of two lines joined"),
  JSON_TYPES(Protocol.JSON, "members of wrong types, missing, twice, unknown"),
  JSON_NUMBERS(Protocol.JSON, "numbers at their edges and beyond"),
  JSON_DEEP(Protocol.JSON, "deeply nested"),
  JSON_TEXT(Protocol.JSON, "broken escapes, lone surrogates, bytes that are no UTF-8"),
  JSON_RANDOM(Protocol.JSON, "a line of random bytes"),
  JSON_BLANK(Protocol.JSON, "empty lines, carriage returns, blanks around"),
  JSON_LONG(Protocol.JSON, "a line longer than allowed"),
  JSON_TRUNCATED(Protocol.JSON, "a line without an end"),
  JSON_SPLIT(Protocol.JSON, "a line in two packets, cut at each byte in turn"),
  JSON_DRIBBLED(Protocol.JSON, "a line byte by byte"),

  HTTP_GET(Protocol.HTTP, "GET of a key"),
  HTTP_PUT(Protocol.HTTP, "PUT of a key"),
  HTTP_CHUNKED(Protocol.HTTP, "PUT of a key in chunks"),
  HTTP_DELETE(Protocol.HTTP, "DELETE of a key"),
  HTTP_HEAD(Protocol.HTTP, "HEAD"),
  HTTP_HEALTH(Protocol.HTTP, "health, version"),
  HTTP_PATH(Protocol.HTTP, "a path that is odd"),
  HTTP_PERCENT(Protocol.HTTP, "a path with bad percent encodings"),
  HTTP_QUERY(Protocol.HTTP, "a query that is odd"),
  HTTP_LIST(Protocol.HTTP, "a listing, with parameters that are odd"),
  HTTP_WATCH(Protocol.HTTP, "a stream of events, left alone"),
  HTTP_GATEWAY(Protocol.HTTP, "a request to the JSON gateway with bits flipped in its JSON"),
  HTTP_HEADERS(Protocol.HTTP, "headers that are odd"),
  HTTP_METHOD(Protocol.HTTP, "a method that is odd"),
  HTTP_VERSION(Protocol.HTTP, "a version that is odd"),
  HTTP_LONG(Protocol.HTTP, "a request line or headers longer than allowed"),
  HTTP_LENGTH(Protocol.HTTP, "a Content-Length that is odd"),
  HTTP_OVERSIZED(Protocol.HTTP, "a body larger than allowed"),
  HTTP_CHUNKS(Protocol.HTTP, "chunks that are broken"),
  HTTP_FLIPPED(Protocol.HTTP, "a request with bits flipped"),
  HTTP_SPLICED(Protocol.HTTP, "parts of two requests joined"),
  HTTP_RANDOM(Protocol.HTTP, "random bytes"),
  HTTP_UPGRADE(Protocol.HTTP, "an upgrade to another protocol, or HTTP/2 at once"),
  HTTP_TRUNCATED(Protocol.HTTP, "a request that ends early"),
  HTTP_SPLIT(Protocol.HTTP, "a request in two packets, cut at each byte in turn"),
  HTTP_DRIBBLED(Protocol.HTTP, "a request byte by byte");

  final Protocol protocol;
  final String words;

  Kind(Protocol protocol, String words) {
    this.protocol = protocol;
    this.words = words;
  }
}

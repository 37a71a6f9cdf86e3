package dev.kelvin.operator.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;

/** The field {@code spec.auth}: users, their passwords, and what they may do. */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Auth(
    @JsonPropertyDescription(
            "Set it to false if clients are not to log in. The users stay in the cluster. Default: true if spec.auth is there.")
        Boolean enabled,
    @JsonPropertyDescription(
            "Secret with root's password, under the key password. Default: NAME-root, which the operator makes if there is none. When the Secret changes, root gets the new password.")
        @Size(min = 1, max = 253)
        @Pattern(SECRET)
        String rootSecretName,
    @JsonPropertyDescription(
            "Roles for users. The operator undoes all other changes of these roles, and leaves other roles alone. It deletes a role that you remove from this list. The role kelvin-app may read and write all keys, unless you declare it.")
        @Size(max = 64)
        @ValidationRule(
            value = "self.all(r, r.name != 'root')",
            message = "the role root may do everything already: choose another name")
        List<Role> roles,
    @JsonPropertyDescription(
            "Users. The operator undoes all other changes of these users, and leaves other users alone. It deletes a user that you remove from this list. There is also the user app with the role kelvin-app, until you declare it yourself. A cluster that had authentication before 0.6.0 does not get that user.")
        @Size(max = 64)
        @ValidationRule(
            value = "self.all(u, !(u.name in ['root', 'kelvin-operator']))",
            message = "the users root and kelvin-operator are there already: choose another name")
        @ValidationRule(
            value =
                "self.all(u, u.?passwordSecret.name.orValue('') != '' || u.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$') && size(u.name) <= 63 && !u.name.matches('-(tls|token)$'))",
            message =
                "a user without passwordSecret gets the Secret CLUSTER-USER, so its name has at most 63 small letters, digits and dashes, and ends with neither -tls nor -token")
        List<User> users) {
  static final String SECRET = "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$";

  static final String SECRET_OR_NONE = "^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$";

  /** The names are those in the spec. */
  public enum Access {
    read,
    write,
    readwrite
  }

  /** A role. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Role(
      @JsonPropertyDescription("Name of the role.") @Required @Size(min = 1, max = 253) String name,
      @JsonPropertyDescription("What users with this role may do.")
          @Size(max = 64)
          @ValidationRule(
              value =
                  "self.all(p, has(p.key) != has(p.prefix) && (!has(p.rangeEnd) || has(p.key) && p.key < p.rangeEnd))",
              message =
                  "each permission has a key or a prefix, and rangeEnd needs a key that comes before it")
          List<Permission> permissions) {}

  /** The right to read or change some keys. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Permission(
      @JsonPropertyDescription("read, write or readwrite.") @Required Access access,
      @JsonPropertyDescription("The key, or the first key of a range.") @Size(min = 1, max = 1024)
          String key,
      @JsonPropertyDescription(
              "Beginning of all keys that are meant. With an empty prefix, these are all keys.")
          @Size(max = 1024)
          String prefix,
      @JsonPropertyDescription(
              "End of a range that begins with key. The permission does not include this key.")
          @Size(min = 1, max = 1024)
          String rangeEnd) {}

  /** A user. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record User(
      @JsonPropertyDescription("Name with which the user logs in.")
          @Required
          @Size(min = 1, max = 253)
          String name,
      @JsonPropertyDescription(
              "Roles of the user, from this spec or from the cluster. With the role root, the user may do everything.")
          @Size(max = 64)
          List<String> roles,
      @JsonPropertyDescription(
              "Where the password is. When the Secret changes, the user gets the new password. For a user that never had this field, the operator keeps the Secret NAME-USER, with the address of the cluster, a password and a certificate.")
          PasswordSecret passwordSecret) {}

  /** A password in a Secret. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record PasswordSecret(
      @JsonPropertyDescription(
              "Name of the Secret, in the namespace of the KvCluster. With \"\", the operator keeps a Secret for the user again.")
          @Required
          @Size(max = 253)
          @Pattern(SECRET_OR_NONE)
          String name,
      @JsonPropertyDescription("Key of the password in the Secret. Default: password.")
          @Default("password")
          @Size(min = 1, max = 253)
          String key) {}
}

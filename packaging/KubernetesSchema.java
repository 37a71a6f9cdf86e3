import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.kubernetes.client.proto.Meta;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Writes the protobuf descriptors of Kubernetes to a file: {@code java KubernetesSchema.java FILE}.
 * They come from the classes of its Java client, which take 13 MB.
 */
final class KubernetesSchema {
  private KubernetesSchema() {}

  public static void main(String[] args) throws Exception {
    var schema = FileDescriptorSet.newBuilder();
    var library = Meta.class.getProtectionDomain().getCodeSource().getLocation().toURI();
    try (var jar = new ZipFile(new File(library))) {
      for (var entry : jar.stream().map(ZipEntry::getName).sorted().toList()) {
        if (entry.matches("io/kubernetes/client/proto/\\w+[.]class")) {
          var outer = Class.forName(entry.replace(".class", "").replace('/', '.'));
          var descriptor = (FileDescriptor) outer.getMethod("getDescriptor").invoke(null);
          schema.addFile(descriptor.toProto());
        }
      }
    }
    var file = Path.of(args[0]);
    var bytes = schema.build().toByteArray();
    // A newer file would make Maven build the other modules again.
    if (!Files.exists(file) || !Arrays.equals(bytes, Files.readAllBytes(file))) {
      Files.createDirectories(file.getParent());
      Files.write(file, bytes);
    }
  }
}

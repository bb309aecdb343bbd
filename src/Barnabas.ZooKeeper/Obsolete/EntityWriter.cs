using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.ZooKeeper;

public sealed partial class EntityWriter
{
    [Obsolete("Use the overload with a decision, which is repeated after a conflict.")]
    public static void Write(
        IZooKeeper client,
        PasswordEncoder passwords,
        MetadataImage image,
        IEnumerable<IRecordMessage> records,
        Action<ErrorCode, string?> done)
    {
        List<IRecordMessage> changes = [.. records];
        Write(client, passwords, EntityScope.Of(EntityChanges.PathsOf(changes, image)), _ => (image, changes), done);
    }
}

using System.Reflection;

namespace Barnabas.Client.Tests;

/// <summary>
/// Kernel, Protocol and Records also serve the broker. The packages for applications expose only the listed types of
/// them, which are those that editors suggest.
/// </summary>
public sealed class SharedTypesTests
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance
        | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly string[] Foundations =
        ["Barnabas.Kernel", "Barnabas.Protocol", "Barnabas.Protocol.Common", "Barnabas.Records"];

    private static readonly string[] Packages =
    [
        "Barnabas.Client", "Barnabas.Client.Hosting", "Barnabas.Client.SchemaRegistry", "Barnabas.Client.Testing",
        "Barnabas.Streams", "Barnabas.Streams.Hosting", "Barnabas.Streams.RocksDb",
    ];

    [Fact]
    public void The_list_names_every_type_that_a_package_exposes()
    {
        string[] listed = File.ReadAllLines(
            Path.Combine(AppContext.BaseDirectory, "../../../../ApiCompat/shared-types.txt"));
        HashSet<Type> exposed = Mentioned([.. Packages.SelectMany(name => Assembly.Load(name).GetExportedTypes())]);
        Assert.Contains(typeof(Kernel.TopicPartition), exposed);
        Assert.Empty(exposed.Select(static type => type.FullName).Except(listed));
    }

    // The types of other assemblies in the signatures of these, and in those of what is found.
    private static HashSet<Type> Mentioned(Type[] types)
    {
        HashSet<Type> found = [];
        Queue<Type> left = new(types);
        while (left.TryDequeue(out Type? type))
        {
            foreach (Type one in type.GetMembers(Declared).Where(IsVisible).SelectMany(TypesOf)
                .Append(type.BaseType ?? typeof(object)).Concat(type.GetInterfaces()).SelectMany(Parts))
            {
                if (Foundations.Contains(one.Assembly.GetName().Name) && found.Add(one))
                {
                    left.Enqueue(one);
                }
            }
        }

        return found;
    }

    private static IEnumerable<Type> TypesOf(MemberInfo member) => member switch
    {
        MethodInfo method =>
            method.GetParameters().Select(static parameter => parameter.ParameterType).Append(method.ReturnType),
        MethodBase method => method.GetParameters().Select(static parameter => parameter.ParameterType),
        FieldInfo field => [field.FieldType],
        _ => [],
    };

    // A list of topics is made of a list and of topics.
    private static IEnumerable<Type> Parts(Type type) => type.HasElementType
        ? Parts(type.GetElementType()!)
        : type.IsGenericType
            ? type.GetGenericArguments().SelectMany(Parts).Append(type.GetGenericTypeDefinition())
            : [type];

    private static bool IsVisible(MemberInfo member) => member switch
    {
        MethodBase method => method.IsPublic || method.IsFamily,
        FieldInfo field => field.IsPublic || field.IsFamily,
        _ => false,
    };
}

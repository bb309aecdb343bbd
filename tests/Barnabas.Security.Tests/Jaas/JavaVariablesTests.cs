namespace Barnabas.Security.Tests;

public sealed class JavaVariablesTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("JAVA_TOOL_OPTIONS", "-Xmx1g '-Dname=a b'", "a b")]
    [InlineData("JDK_JAVA_OPTIONS", "-Dname=\"it's\" -Dother=1", "it's")]
    [InlineData("_JAVA_OPTIONS", "-Dname='a'", "a")]
    [InlineData("KAFKA_OPTS", "-Dname=a\"b -Dother=1", "a\"b")]
    public void Quotes_count_only_in_the_variables_of_the_jvm(string variable, string options, string value) =>
        Assert.Equal(value, JavaSettings.OfVariables(name => name == variable ? options : null, [])["name"]);

    [Theory]
    [InlineData("KAFKA_GC_LOG_OPTS", "KAFKA_HEAP_OPTS")]
    [InlineData("KAFKA_LOG4J_OPTS", "KAFKA_JMX_OPTS")]
    [InlineData("KAFKA_LOG4J_OPTS", "JAVA_DEBUG_OPTS")]
    [InlineData("JAVA_DEBUG_OPTS", "KAFKA_DEBUG")]
    [InlineData("EXTRA_ARGS", "KAFKA_OPTS")]
    [InlineData("_JAVA_OPTIONS", "EXTRA_ARGS")]
    public void Variables_apply_in_the_order_of_the_scripts(string winner, string other) => Assert.Equal(
        winner, JavaSettings.OfVariables(name => name == winner || name == other ? $"-Dn={name}" : null, [])["n"]);

    [Theory]
    [InlineData("@", "# it's\r\n-Dn=a # -Dn=b\n", "a")]
    [InlineData("@", "-Dn=\"a #\\\r\n   b\\t\\\"\"", "a #b\t\"")]
    [InlineData("@", "-Dm='open\n-Dn=a\\t", "a\\t")]
    [InlineData("@", "-Dn=a#b\n", "first")]
    [InlineData("-XX:VMOptionsFile=", "-Xmx1g\n-Dn='a b#'\n", "a b#")]
    public void Files_with_options_are_read(string prefix, string content, string value)
    {
        File.WriteAllText(_file, content);
        Assert.Equal(value, new JavaSettings($"-Dn=first {prefix}{_file}", [])["n"]);
        Assert.Contains($"{_file}.absent", new JavaSettings($"{prefix}{_file}.absent", []).Problem);
    }

    [Theory]
    [InlineData("-Xmx1g -javaagent:a.jar=secret -Djava.security.manager", "-javaagent:a.jar -Djava.security.manager")]
    [InlineData("-agentlib:b -Djava.security.manager=allow", "-agentlib:b")]
    public void Agents_and_a_security_manager_are_named_without_arguments(string options, string expected) =>
        Assert.Equal(expected, string.Join(' ', new JavaSettings(options, []).AgentsAndSecurityManager));

    [Fact]
    public void A_byte_order_mark_is_refused_where_Java_could_choose_another_section()
    {
        string option = $"-D{JavaSettings.JaasFileProperty}={_file}";
        File.WriteAllText(_file, "\uFEFFClient { A required; }; KafkaServer { B required; };");
        Assert.NotNull(new JavaSettings(option, []).FindSection("KafkaServer"));
        File.WriteAllText(_file, "\uFEFFin.KafkaServer { A required; }; KafkaServer { B required; };");
        Assert.Throws<JaasException>(() => new JavaSettings(option, []).FindSection("in.KafkaServer"));
    }
}

using System.Globalization;
using Barnabas.Micro;
using BenchmarkDotNet.Running;

// dotnet run -c Release --project bench/Micro -- codecs | --filter '*Crc32C*'
switch (args)
{
    case ["codecs"]:
        CodecMeasurement.Print();
        break;
    case ["acls", var rules, var checks, var seconds]:
        AclMeasurement.Print(rules, checks, double.Parse(seconds, CultureInfo.InvariantCulture));
        break;
    default:
        BenchmarkSwitcher.FromAssembly(typeof(Program).Assembly).Run(args);
        break;
}

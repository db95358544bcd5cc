# A stand-in for another package. rpmbuild needs the macros stub_name and stub_provides.
Name: %{stub_name}
Version: 0.0.1
Release: 1
Summary: Stand-in
License: Apache-2.0
BuildArch: noarch
Provides: %{stub_provides}

%description
Stand-in

%install
mkdir -p %{buildroot}/etc
echo '{}' >%{buildroot}/etc/%{name}.conf.json

%files
%config(noreplace) /etc/%{name}.conf.json
